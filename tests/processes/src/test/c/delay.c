/*
 * Holds each packet of one of netfilter's queues for so many milliseconds, in order. Not every kernel has netem.
 *
 *   delay QUEUE MILLISECONDS
 *
 * Prints a line when it is ready, and ends with its standard input.
 */
#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netfilter/nfnetlink_queue.h>
#include <linux/netlink.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

/* More than the kernel's queue holds. */
#define PLACES 65536

static struct { unsigned id; long due; } held[PLACES];
static int kernel, queue;

static long now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static void tell(int type, int attribute, const void *value, size_t length) {
  struct { struct nlmsghdr head; struct nfgenmsg family; struct nlattr attribute; char value[8]; } message = {0};
  message.head.nlmsg_len = NLMSG_LENGTH(sizeof message.family + NLA_HDRLEN + NLA_ALIGN(length));
  message.head.nlmsg_type = NFNL_SUBSYS_QUEUE << 8 | type;
  message.head.nlmsg_flags = NLM_F_REQUEST;
  message.family.res_id = htons(queue);
  message.attribute = (struct nlattr){NLA_HDRLEN + length, attribute};
  memcpy(message.value, value, length);
  if (send(kernel, &message, message.head.nlmsg_len, 0) < 0) exit(1);
}

int main(int count, char **arguments) {
  if (count != 3) return 2;
  queue = atoi(arguments[1]);
  long millis = atol(arguments[2]);
  unsigned first = 0, next = 0;
  int room = 16 << 20;
  kernel = socket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER);
  setsockopt(kernel, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room);
  struct nfqnl_msg_config_cmd bind = {.command = NFQNL_CFG_CMD_BIND};
  tell(NFQNL_MSG_CONFIG, NFQA_CFG_CMD, &bind, sizeof bind);
  struct nfqnl_msg_config_params only_ids = {.copy_mode = NFQNL_COPY_META};
  tell(NFQNL_MSG_CONFIG, NFQA_CFG_PARAMS, &only_ids, sizeof only_ids);
  unsigned length = htonl(PLACES / 2);
  tell(NFQNL_MSG_CONFIG, NFQA_CFG_QUEUE_MAXLEN, &length, sizeof length);
  puts("ready");
  fflush(stdout);
  for (;;) {
    for (; first != next && held[first % PLACES].due <= now(); first++) {
      struct nfqnl_msg_verdict_hdr accept = {htonl(NF_ACCEPT), held[first % PLACES].id};
      tell(NFQNL_MSG_VERDICT, NFQA_VERDICT_HDR, &accept, sizeof accept);
    }
    long wait = first == next ? 1000 : held[first % PLACES].due - now();
    struct pollfd inputs[] = {{.fd = kernel, .events = POLLIN}, {.fd = 0, .events = POLLIN}};
    poll(inputs, 2, wait < 0 ? 0 : wait);
    if (inputs[1].revents) return 0;
    struct { struct nlmsghdr head; struct nfgenmsg family; struct nlattr first; unsigned id; char rest[512]; } packet;
    if (recv(kernel, &packet, sizeof packet, MSG_DONTWAIT) > 0 && packet.head.nlmsg_type != NLMSG_ERROR &&
        packet.first.nla_type == NFQA_PACKET_HDR) {
      held[next % PLACES].id = packet.id;
      held[next++ % PLACES].due = now() + millis;
    }
  }
}
