/**
 * HTTP/1.1 on TCP and unix sockets, both ends: a server on an event loop that is given to it, and a
 * client that is quick to start. COLD. A request is answered or refused, whatever it holds; nothing
 * thrown by a handler reaches the loop.
 *
 * <pre>
 *   HttpServer   a listener, its Access and its Clients; as many as there are addresses
 *     each client, within its ClientDeadline:
 *       BodyLimits ─▶ WholeRequests ─▶ RequestHandler ─▶ Routes ─▶ Handler
 *                                                                    │
 *       AnswerWriter ◀───────────────── Response ◀───────────────────┘
 *         as a whole
 *         from an EventStream, by EventReader
 *   BareHttp        the client; LongReply, a response that is read as it arrives
 *   MessageReader   the parser for blocking connections, with MessageHead and BodyFraming
 * </pre>
 */
package weave.tools.support.http;
