package main

import (
	"crypto/md5"
	"fmt"
	"math/rand"
	"strconv"
)

var (
	locales = []string{"en-US", "en-GB", "de-DE", "fr-FR", "ja-JP", "pt-BR"}
	systems = []string{"Windows NT 10.0; Win64; x64", "Macintosh; Intel Mac OS X 10_15_7", "X11; Linux x86_64", "Linux; Android 14"}
)

// The name is a hash, so the order of the numbers is a random order of the keys.
func sessionKey(number int) string {
	return fmt.Sprintf("session:%x", md5.Sum(strconv.AppendInt(nil, int64(number), 10)))
}

// About 300 bytes of JSON with the fields of test/suites/large-data/records.ts. Each is different, so it compresses as real ones do.
func randomSession() []byte {
	user, created := rand.Intn(10_000_000), 1_700_000_000+rand.Intn(30_000_000)
	return fmt.Appendf(nil,
		`{"version":%d,"userId":%d,"email":"user%d@example.com","csrfToken":"%016x%016x","createdAt":%d,"lastSeenAt":%d,`+
			`"ip":"10.%d.%d.%d","locale":"%s","roles":["customer"],"userAgent":"Mozilla/5.0 (%s) Chrome/%d.0.0.0","cartItems":%d}`,
		rand.Intn(10), user, user, rand.Uint64(), rand.Uint64(), created, created+rand.Intn(65_536),
		rand.Intn(256), rand.Intn(256), rand.Intn(256), locales[rand.Intn(len(locales))], systems[rand.Intn(len(systems))],
		120+rand.Intn(16), rand.Intn(8))
}
