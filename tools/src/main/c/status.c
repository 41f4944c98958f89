/*
 * weave-status, for `weave status`: prints a page of the daemon before a JVM would have started. Whatever
 * is not as usual, such as a daemon that is away, it leaves to `weave` itself, which explains it.
 */
#include "daemon.h"
#include "kernel.h"

static const char *const PAGES[] = {"connections", "peers", "targets", "dns", "ipam", "dataplane", "versions"};

enum { NOT_MINE = 75, ROOM = 8 << 20 };

static char answer_bytes[ROOM];

static bool is_page(const char *name) {
    for (size_t i = 0; i < sizeof PAGES / sizeof *PAGES; i++) {
        if (is_same(name, PAGES[i])) {
            return true;
        }
    }
    return false;
}

int run(int count, char **arguments, char **environment) {
    const char *page = count == 2 ? arguments[1] : "";
    if (count > 2 || (*page != 0 && !is_page(page))) {
        return NOT_MINE;
    }
    const char *given = variable(environment, "WEAVE_HTTP_ADDR");
    const char *where = given == 0 || *given == 0 ? "127.0.0.1:6784" : given;

    char question_bytes[200];
    struct text question = {question_bytes, sizeof question_bytes, 0, false};
    append(&question, "GET /status");
    append(&question, *page == 0 ? "" : "/");
    append(&question, page);
    append(&question, " HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
    struct text room = {answer_bytes, sizeof answer_bytes, 0, false};
    struct answer answer = ask_daemon(where, &question, 0, &room);
    if (answer.status != 200) {
        return NOT_MINE;
    }
    const char *margin = *page == 0 ? "\n" : "";
    write_all(STDOUT, margin, length_of(margin));
    write_all(STDOUT, answer.body, answer.length);
    write_all(STDOUT, margin, length_of(margin));
    return 0;
}
