/*
 * Appends orders exactly once through a Redis gateway, or follows a market. Needs hiredis (Debian: libhiredis-dev).
 *
 *     cc orders.c -o orders -lhiredis
 *     ./orders HOST PORT MARKET append PRODUCER <orders.txt
 *     ./orders HOST PORT MARKET follow LAST_ID
 *
 * The number of a line is its id. After a crash, run the program again with the same file.
 */
#include <hiredis/hiredis.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *host;
static int port;
static redisContext *gateway;

/* Runs a command until it has a definite result. The caller frees the reply. */
static redisReply *repeat(const char *format, ...)
{
    const struct timeval timeout = { .tv_sec = 70 };
    for (;; usleep(100000))
    {
        if (!gateway || gateway->err)
        {
            redisFree(gateway);
            gateway = redisConnectWithTimeout(host, port, timeout);
            if (!gateway || gateway->err || redisSetTimeout(gateway, timeout) != REDIS_OK)
                continue;
        }

        va_list arguments;
        va_start(arguments, format);
        redisReply *reply = redisvCommand(gateway, format, arguments);
        va_end(arguments);
        if (reply && reply->type != REDIS_REPLY_ERROR)
            return reply;
        if (reply && strncmp(reply->str, "TRYAGAIN", 8) != 0)
        {
            fprintf(stderr, "%s\n", reply->str);
            exit(1);
        }
        freeReplyObject(reply);
    }
}

static void append(const char *market, const char *producer)
{
    char *line = NULL;
    size_t capacity = 0;
    for (long long number = 1; getline(&line, &capacity, stdin) > 0; number++)
    {
        redisReply *id = repeat("XADD %s IDMP %s %lld * data %b", market, producer, number, line, strcspn(line, "\n"));
        puts(id->str);
        freeReplyObject(id);
    }
    free(line);
}

static void follow(const char *market, const char *start)
{
    char last[48];
    snprintf(last, sizeof last, "%s", start);
    for (;;)
    {
        redisReply *streams = repeat("XREAD COUNT 100 BLOCK 1000 STREAMS %s %s", market, last);
        const redisReply *entries = streams->type == REDIS_REPLY_ARRAY ? streams->element[0]->element[1] : NULL;
        for (size_t i = 0; entries && i < entries->elements; i++)
        {
            snprintf(last, sizeof last, "%s", entries->element[i]->element[0]->str);
            printf("%s %s\n", last, entries->element[i]->element[1]->element[1]->str);
        }
        freeReplyObject(streams);
    }
}

int main(int argc, char **argv)
{
    if (argc != 6)
    {
        fprintf(stderr, "usage: %s HOST PORT MARKET (append PRODUCER | follow LAST_ID)\n", argv[0]);
        return 2;
    }

    signal(SIGPIPE, SIG_IGN);
    setlinebuf(stdout);
    host = argv[1];
    port = atoi(argv[2]);
    (strcmp(argv[4], "append") == 0 ? append : follow)(argv[3], argv[5]);
    redisFree(gateway);
    return 0;
}
