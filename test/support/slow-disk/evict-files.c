// evict-files FOLDER: removes the folder's files from the kernel's cache four times a second, until its standard input closes.
// Otherwise the machine's free memory would serve the reads that are meant to reach the disk. This also starts to write changed pages.
#define _GNU_SOURCE
#include <fcntl.h>
#include <ftw.h>
#include <poll.h>
#include <unistd.h>

#define PAUSE_MS 250
#define OPEN_FOLDERS_MAX 16

static int evict(const char *path, const struct stat *attributes, int type, struct FTW *position) {
  // The server may have deleted the file meanwhile.
  int file = type == FTW_F && S_ISREG(attributes->st_mode) ? open(path, O_RDONLY | O_NOATIME) : -1;
  if (file < 0) return 0;
  posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
  close(file);
  return 0;
}

int main(int count, char **words) {
  if (count != 2) return 2;
  struct pollfd input = {.fd = STDIN_FILENO, .events = POLLIN};
  do nftw(words[1], evict, OPEN_FOLDERS_MAX, FTW_PHYS);
  while (poll(&input, 1, PAUSE_MS) == 0);
  return 0;
}
