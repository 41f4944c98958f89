/**
 * HTTP/1.1 on TCP and unix sockets, both ends: a server on an event loop that is given to it, and a
 * client that is quick to start. COLD. A request is answered or refused, whatever it holds; nothing
 * thrown by a handler reaches the loop.
 *
 * <pre>
 *   HttpServer   a listener, its Access and its Clients; as many as there are addresses
 *     each client, whose Turn it is:
 *       BodyLimits ─▶ WholeRequests ─▶ RequestHandler ─▶ Routes ─▶ Handler
 *                                                                    │
 *       AnswerWriter ◀───────────────── Response ◀───────────────────┘
 *         as a whole
 *         by a BodyWriter, through LongAnswer, on a thread of its own
 *         from an EventStream, by EventReader
 *   BareHttp     the client; LongReply, an answer that is read in pieces
 * </pre>
 */
package weave.tools.support.http;
