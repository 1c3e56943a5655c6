// slow-file IMAGE MOUNT_POINT OPERATIONS_PER_SECOND BYTES_PER_SECOND LATENCY_SECONDS
// Serves IMAGE as one FUSE file, and delays its replies as a network disk does. Reads and writes share both budgets.
// It starts without limits: SIGUSR1 applies them, and SIGUSR2 lifts them. It exits when the file is unmounted and closed.
#define _GNU_SOURCE
#define FUSE_USE_VERSION 35
#include <errno.h>
#include <fcntl.h>
#include <fuse3/fuse_lowlevel.h>
#include <math.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

// A larger request counts as several operations.
#define OPERATION_BYTES_MAX (256 * 1024)
// The budget that an idle disk saves up.
#define BURST_SECONDS 0.02
// Further requests wait in the kernel.
#define REPLIES_MAX 1024

struct budget {
  double per_second, spent_until;
};

struct reply {
  fuse_req_t request;
  bool is_write;
  off_t offset;
  size_t bytes;
  double due;
};

static int image;
static struct budget operation_budget, byte_budget;
static double latency_seconds;
static volatile sig_atomic_t is_limited;
// A ring, in the order of arrival.
static struct reply replies[REPLIES_MAX];
static size_t received, sent;

static double seconds_now(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec + now.tv_nsec * 1e-9;
}

// Returns the time at which the budget has covered this amount.
static double spend(struct budget *budget, double amount, double now) {
  budget->spent_until = fmax(budget->spent_until, now - BURST_SECONDS) + amount / budget->per_second;
  return fmax(now, budget->spent_until);
}

static void schedule(struct reply reply) {
  if (is_limited) {
    double now = seconds_now(), operations = ceil((double)reply.bytes / OPERATION_BYTES_MAX);
    reply.due = fmax(spend(&operation_budget, operations, now), spend(&byte_budget, reply.bytes, now)) + latency_seconds;
  }
  replies[received++ % REPLIES_MAX] = reply;
}

static void send_reply(struct reply reply) {
  if (reply.is_write) {
    fuse_reply_write(reply.request, reply.bytes);
    return;
  }
  struct fuse_bufvec source = FUSE_BUFVEC_INIT(reply.bytes);
  source.buf[0].flags = FUSE_BUF_IS_FD | FUSE_BUF_FD_SEEK;
  source.buf[0].fd = image;
  source.buf[0].pos = reply.offset;
  fuse_reply_data(reply.request, &source, FUSE_BUF_NO_SPLICE);
}

// By default, the kernel keeps only 12 requests in flight.
static void initialize(void *context, struct fuse_conn_info *connection) {
  connection->max_background = REPLIES_MAX;
  connection->congestion_threshold = REPLIES_MAX;
}

static void get_attributes(fuse_req_t request, fuse_ino_t inode, struct fuse_file_info *file) {
  struct stat attributes;
  if (fstat(image, &attributes) == 0) fuse_reply_attr(request, &attributes, 86400);
  else fuse_reply_err(request, errno);
}

static void read_bytes(fuse_req_t request, fuse_ino_t inode, size_t bytes, off_t offset, struct fuse_file_info *file) {
  schedule((struct reply){.request = request, .offset = offset, .bytes = bytes});
}

static void write_bytes(fuse_req_t request, fuse_ino_t inode, const char *content, size_t bytes, off_t offset, struct fuse_file_info *file) {
  if (pwrite(image, content, bytes, offset) != (ssize_t)bytes) fuse_reply_err(request, EIO);
  else schedule((struct reply){.request = request, .is_write = true, .bytes = bytes});
}

static void switch_limits(int number) { is_limited = number == SIGUSR1; }

static void serve(struct fuse_session *session) {
  struct fuse_buf message = {0};
  while (!fuse_session_exited(session)) {
    while (sent < received && replies[sent % REPLIES_MAX].due <= seconds_now()) send_reply(replies[sent++ % REPLIES_MAX]);
    double seconds = sent < received ? fmax(0, replies[sent % REPLIES_MAX].due - seconds_now()) : 60;
    struct timespec timeout = {.tv_sec = seconds, .tv_nsec = (seconds - floor(seconds)) * 1e9};
    struct pollfd kernel = {.fd = fuse_session_fd(session), .events = received - sent < REPLIES_MAX ? POLLIN : 0};
    if (ppoll(&kernel, 1, &timeout, NULL) <= 0) continue;
    int bytes = fuse_session_receive_buf(session, &message);
    if (bytes > 0) fuse_session_process_buf(session, &message);
    else if (bytes != -EINTR && bytes != -EAGAIN) return;
  }
}

int main(int count, char **words) {
  if (count != 6 || (image = open(words[1], O_RDWR)) < 0) {
    fputs("usage: slow-file IMAGE MOUNT_POINT OPERATIONS_PER_SECOND BYTES_PER_SECOND LATENCY_SECONDS\n", stderr);
    return 2;
  }
  operation_budget.per_second = atof(words[3]);
  byte_budget.per_second = atof(words[4]);
  latency_seconds = atof(words[5]);
  signal(SIGUSR1, switch_limits);
  signal(SIGUSR2, switch_limits);
  // Timers may otherwise be 50 µs late.
  prctl(PR_SET_TIMERSLACK, 1);
  const struct fuse_lowlevel_ops handlers = {.init = initialize, .getattr = get_attributes, .read = read_bytes, .write = write_bytes};
  struct fuse_args no_options = FUSE_ARGS_INIT(1, words);
  struct fuse_session *session = fuse_session_new(&no_options, &handlers, sizeof handlers, NULL);
  if (session == NULL || fuse_session_mount(session, words[2]) != 0) return 1;
  fcntl(fuse_session_fd(session), F_SETFL, O_NONBLOCK);
  serve(session);
  return 0;
}
