-- Weave's protocols for Wireshark and tshark, from 4.0 on: what peers tell each other (TCP 6783), frames
-- in sleeve's datagrams (UDP 6783) and in the fast datapath's VXLAN (UDP 6784), and the echoes of
-- `weave ping`. Peers are shown with their nicknames as soon as the capture has told them.
--
-- Wireshark to 4.2 runs this with Lua 5.2, later ones with 5.4, so it uses only what both know.

local PORT = 6783
local ECHO_TYPE = 0x88b5
local ESP_PROTOCOL = 50
local MESSAGE_MAX = 10 * 1024 * 1024
local NAME_LENGTH = 6
local ETHERNET_LENGTH = 14

local mesh = Proto("weave", "Weave Mesh")
local sleeve = Proto("weave_sleeve", "Weave Sleeve")
local fastdp = Proto("weave_fastdp", "Weave Fast Datapath")
local echo = Proto("weave_echo", "Weave Echo")
local esp = Proto("weave_esp", "Weave Fast Datapath in ESP")

local YES_NO = { [0] = "no", [1] = "yes" }

local m = {
    version_min = ProtoField.uint8("weave.version_min", "Lowest version"),
    version_max = ProtoField.uint8("weave.version_max", "Highest version"),
    encrypted = ProtoField.uint8("weave.encrypted", "Encrypted", base.DEC, YES_NO),
    key = ProtoField.bytes("weave.key", "Public key"),
    length = ProtoField.uint32("weave.length", "Length"),
    box = ProtoField.bytes("weave.box", "Encrypted message"),
    feature = ProtoField.string("weave.feature", "Feature"),
    name = ProtoField.string("weave.name", "Name"),
    nickname = ProtoField.string("weave.nickname", "Nickname"),
    kind = ProtoField.uint8("weave.kind", "Message", base.DEC, {
        [0] = "heartbeat",
        [1] = "sleeve: heartbeat received",
        [2] = "sleeve: fragmentation test received",
        [3] = "sleeve: MTU probe received",
        [4] = "gossip",
        [5] = "unicast",
        [6] = "broadcast",
        [7] = "overlay control",
        [8] = "identity",
        [9] = "keyring",
        [10] = "handover",
        [11] = "replaces",
        [12] = "membership",
    }),
    channel = ProtoField.string("weave.channel", "Channel"),
    source = ProtoField.string("weave.source", "Source"),
    destination = ProtoField.string("weave.destination", "Destination"),
    overlay = ProtoField.uint8("weave.overlay", "Overlay"),
    tag = ProtoField.uint8("weave.overlay.tag", "Control"),
    mtu = ProtoField.uint16("weave.overlay.mtu", "MTU that arrived"),
    data = ProtoField.bytes("weave.data", "Data"),
    value = ProtoField.string("weave.value", "Value"),
}
local s = {
    sender = ProtoField.ether("weave_sleeve.sender", "Sender"),
    lane = ProtoField.uint8("weave_sleeve.lane", "Lane"),
    sequence = ProtoField.uint64("weave_sleeve.sequence", "Sequence field", base.HEX),
    df = ProtoField.uint8("weave_sleeve.df", "Must not be fragmented", base.DEC, YES_NO),
    number = ProtoField.uint64("weave_sleeve.number", "Number"),
    box = ProtoField.bytes("weave_sleeve.box", "Encrypted frames"),
    source = ProtoField.ether("weave_sleeve.source", "Source"),
    destination = ProtoField.ether("weave_sleeve.destination", "Destination"),
    partial = ProtoField.uint8("weave_sleeve.partial", "Checksum left to the receiver", base.DEC, YES_NO),
    length = ProtoField.uint16("weave_sleeve.length", "Frame length"),
    special = ProtoField.string("weave_sleeve.special", "Special frame"),
    uid = ProtoField.uint64("weave_sleeve.connection", "Connection"),
    mtu = ProtoField.uint16("weave_sleeve.mtu", "MTU probed"),
}
local f = {
    destination = ProtoField.uint16("weave_fastdp.destination", "Destination's short id", base.DEC, nil, 0xfff0),
    source = ProtoField.uint16("weave_fastdp.source", "Source's short id", base.DEC, nil, 0x0fff),
    uid = ProtoField.uint64("weave_fastdp.connection", "Connection"),
    length = ProtoField.uint16("weave_fastdp.length", "Length of the heartbeat"),
}
local e = {
    kind = ProtoField.uint8("weave_echo.kind", "Kind", base.DEC, { [1] = "request", [2] = "reply" }),
    sequence = ProtoField.uint16("weave_echo.sequence", "Sequence"),
    nonce = ProtoField.uint64("weave_echo.nonce", "Nonce", base.HEX),
    length = ProtoField.uint16("weave_echo.length", "Length"),
}

local function list_of(fields)
    local list = {}
    for _, field in pairs(fields) do
        list[#list + 1] = field
    end
    return list
end

mesh.fields = list_of(m)
sleeve.fields = list_of(s)
fastdp.fields = list_of(f)
echo.fields = list_of(e)

local unreadable = ProtoExpert.new("weave.unreadable", "Not readable as Weave's protocol",
    expert.group.UNDECODED, expert.severity.NOTE)
mesh.experts = { unreadable }

local tcp_stream = Field.new("tcp.stream")
local ethernet = Dissector.get("eth_withoutfcs")

-- What the capture has told: nicknames by name, names by short id.
local nicknames, names_of_short = {}, {}
-- What each direction of a TCP connection has said, and where each packet found it at first.
local directions, found = {}, {}
-- How the last datagram from one address to another was sealed.
local seal_of = {}

mesh.prefs.port = Pref.uint("Port", PORT, "The mesh's port, of TCP and UDP; the fast datapath's is the next one")
mesh.prefs.key_log = Pref.string("Key log", "",
    "The file that weaved writes with --key-log: what is encrypted with its keys is shown")

-- Peers -----------------------------------------------------------------------------------------

local function name_of_bytes(bytes)
    local parts = {}
    for i = 1, #bytes do
        parts[i] = string.format("%02x", bytes:byte(i))
    end
    return table.concat(parts, ":")
end

-- A peer as people know it.
local function shown(name)
    local nickname = nicknames[name]
    return nickname and nickname ~= "" and nickname .. " (" .. name .. ")" or name
end

local function short_shown(name)
    local nickname = nicknames[name]
    return nickname and nickname ~= "" and nickname or name
end

-- The nickname behind a name that is shown already.
local function in_brackets(name)
    return nicknames[name] and " (" .. nicknames[name] .. ")" or ""
end

local function learn(name, nickname, short)
    if name and nickname then
        nicknames[name] = nickname
        if short then
            names_of_short[short] = name
        end
    end
end

local function add_peer(tree, field, range)
    local name = name_of_bytes(range:raw())
    local item = tree:add(field, range)
    item:append_text(in_brackets(name))
    return name
end

-- Ciphers ------------------------------------------------------------------------------------------
--
-- For captures whose keys are known. Wireshark to 4.0 lends scripts no ciphers, later ones not Salsa20.
-- No tags are computed: what comes out shows whether the key was right, also of packets that were cut.

local band, bnot, bxor, rol, ror, rshift = bit.band, bit.bnot, bit.bxor, bit.rol, bit.ror, bit.rshift
local unpack_words = table.unpack or unpack

local function words(order, count)
    return order .. ("i4"):rep(count)
end

local LITTLE_4, LITTLE_8, LITTLE_16 = words("<", 4), words("<", 8), words("<", 16)
local BIG_4, BIG_8, BIG_16 = words(">", 4), words(">", 8), words(">", 16)

local function filled(text, length)
    return text .. ("\0"):rep(length - #text)
end

-- What each quarter of a double round mixes: the columns, then the rows.
local SALSA_QUARTERS = {
    { 1, 5, 9, 13 }, { 6, 10, 14, 2 }, { 11, 15, 3, 7 }, { 16, 4, 8, 12 },
    { 1, 2, 3, 4 }, { 6, 7, 8, 5 }, { 11, 12, 9, 10 }, { 16, 13, 14, 15 },
}

local function salsa_rounds(x)
    for _ = 1, 10 do
        for i = 1, 8 do
            local quarter = SALSA_QUARTERS[i]
            local a, b, c, d = quarter[1], quarter[2], quarter[3], quarter[4]
            x[b] = bxor(x[b], rol(x[a] + x[d], 7))
            x[c] = bxor(x[c], rol(x[b] + x[a], 9))
            x[d] = bxor(x[d], rol(x[c] + x[b], 13))
            x[a] = bxor(x[a], rol(x[d] + x[c], 18))
        end
    end
end

local function salsa_state(key, input)
    local c = { Struct.unpack(LITTLE_4, "expand 32-byte k") }
    local k = { Struct.unpack(LITTLE_8, key) }
    local n = { Struct.unpack(LITTLE_4, input) }
    return { c[1], k[1], k[2], k[3], k[4], c[2], n[1], n[2], n[3], n[4], c[3], k[5], k[6], k[7], k[8], c[4] }
end

local function hsalsa20(key, input)
    local x = salsa_state(key, input)
    salsa_rounds(x)
    return Struct.pack(LITTLE_8, x[1], x[6], x[11], x[16], x[7], x[8], x[9], x[10])
end

-- The text in a box of NaCl's, whose tag takes the first 32 bytes of the key stream.
local function open_box(key, nonce, text)
    local subkey = hsalsa20(key, nonce:sub(1, 16))
    local behind_tag, blocks = ("\0"):rep(32) .. text, {}
    for at = 1, #behind_tag, 64 do
        local start = salsa_state(subkey, nonce:sub(17) .. Struct.pack("<i4i4", (at - 1) / 64, 0))
        local x = { unpack_words(start) }
        salsa_rounds(x)
        local block = { Struct.unpack(LITTLE_16, filled(behind_tag:sub(at, at + 63), 64)) }
        for i = 1, 16 do
            block[i] = bxor(block[i], x[i] + start[i])
        end
        blocks[#blocks + 1] = Struct.pack(LITTLE_16, unpack_words(block, 1, 16))
    end
    return table.concat(blocks):sub(33, 32 + #text)
end

-- AES's table of substitutes, and those that mix a column as well.
local SUBSTITUTE, MIX_1, MIX_2, MIX_3, MIX_4 = {}, {}, {}, {}, {}

local function twice(x)
    return x < 128 and x * 2 or bxor(x * 2, 0x11b)
end

do
    local power, exponent, x = {}, {}, 1
    for i = 0, 254 do
        power[i], exponent[x] = x, i
        x = bxor(x, twice(x))
    end
    for i = 0, 255 do
        local inverse = i == 0 and 0 or power[(255 - exponent[i]) % 255]
        local two = inverse * 0x101
        local sbox = bxor(inverse, rshift(two, 7), rshift(two, 6), rshift(two, 5), rshift(two, 4))
        sbox = bxor(band(sbox, 0xff), 0x63)
        SUBSTITUTE[i] = sbox
        MIX_1[i] = bit.tobit(twice(sbox) * 0x1000000 + sbox * 0x10100 + bxor(sbox, twice(sbox)))
        MIX_2[i], MIX_3[i], MIX_4[i] = ror(MIX_1[i], 8), ror(MIX_1[i], 16), ror(MIX_1[i], 24)
    end
end

-- Four bytes, of a word each, substituted and put together.
local function substituted(a, b, c, d)
    return SUBSTITUTE[rshift(a, 24)] * 0x1000000
        + SUBSTITUTE[band(rshift(b, 16), 0xff)] * 0x10000
        + SUBSTITUTE[band(rshift(c, 8), 0xff)] * 0x100
        + SUBSTITUTE[band(d, 0xff)]
end

local function aes_schedule(key)
    local w, constant = { Struct.unpack(BIG_8, key) }, 1
    for i = 9, 60 do
        local last = w[i - 1]
        if i % 8 == 1 then
            last = rol(last, 8)
            last = bxor(substituted(last, last, last, last), constant * 0x1000000)
            constant = twice(constant)
        elseif i % 8 == 5 then
            last = substituted(last, last, last, last)
        end
        w[i] = bxor(w[i - 8], last)
    end
    return w
end

local function mixed(a, b, c, d, k)
    return bxor(MIX_1[rshift(a, 24)], MIX_2[band(rshift(b, 16), 0xff)],
        MIX_3[band(rshift(c, 8), 0xff)], MIX_4[band(d, 0xff)], k)
end

local function aes_block(w, a, b, c, d)
    a, b, c, d = bxor(a, w[1]), bxor(b, w[2]), bxor(c, w[3]), bxor(d, w[4])
    for i = 5, 53, 4 do
        a, b, c, d = mixed(a, b, c, d, w[i]), mixed(b, c, d, a, w[i + 1]),
            mixed(c, d, a, b, w[i + 2]), mixed(d, a, b, c, w[i + 3])
    end
    return bxor(substituted(a, b, c, d), w[57]), bxor(substituted(b, c, d, a), w[58]),
        bxor(substituted(c, d, a, b), w[59]), bxor(substituted(d, a, b, c), w[60])
end

-- A text that AES-256-GCM has encrypted: its first counter is the tag's.
local function open_gcm(schedule, nonce, text)
    local n1, n2, n3 = Struct.unpack(">i4i4i4", nonce)
    local blocks = {}
    for at = 1, #text, 16 do
        local a, b, c, d = aes_block(schedule, n1, n2, n3, 2 + (at - 1) / 16)
        local t1, t2, t3, t4 = Struct.unpack(BIG_4, filled(text:sub(at, at + 15), 16))
        blocks[#blocks + 1] = Struct.pack(BIG_4, bxor(a, t1), bxor(b, t2), bxor(c, t3), bxor(d, t4))
    end
    return table.concat(blocks):sub(1, #text)
end

-- AEGIS-128L's state is eight blocks of four words. An update puts each block through one AES round and
-- adds it to the next; the eight words of `input` are added to the first and the fifth.
local function aegis_update(state, input)
    local updated = {}
    for at = 1, 29, 4 do
        local from = (at - 5) % 32 + 1
        local a, b, c, d = state[from], state[from + 1], state[from + 2], state[from + 3]
        updated[at], updated[at + 1] = mixed(a, b, c, d, state[at]), mixed(b, c, d, a, state[at + 1])
        updated[at + 2], updated[at + 3] = mixed(c, d, a, b, state[at + 2]), mixed(d, a, b, c, state[at + 3])
    end
    for i = 1, 4 do
        updated[i], updated[16 + i] = bxor(updated[i], input[i]), bxor(updated[16 + i], input[4 + i])
    end
    return updated
end

-- The Fibonacci numbers modulo 256.
local AEGIS_CONSTANTS = { Struct.unpack(BIG_8,
    "\0\1\1\2\3\5\8\13\21\34\55\89\144\233\121\98\219\61\24\85\109\194\47\241\32\17\49\66\115\181\40\221") }

-- A text that AEGIS-128L has encrypted, with up to 32 bytes of associated data.
local function open_aegis(key, nonce, header, text)
    local start, state = { Struct.unpack(BIG_8, nonce .. key) }, {}
    for i = 1, 4 do
        local n, k, c0, c1 = start[i], start[4 + i], AEGIS_CONSTANTS[i], AEGIS_CONSTANTS[4 + i]
        for block, word in ipairs({ bxor(k, n), c1, c0, c1, bxor(k, n), bxor(k, c0), bxor(k, c1), bxor(k, c0) }) do
            state[4 * (block - 1) + i] = word
        end
    end
    for _ = 1, 10 do
        state = aegis_update(state, start)
    end
    state = aegis_update(state, { Struct.unpack(BIG_8, filled(header, 32)) })
    local blocks = {}
    for at = 1, #text, 32 do
        local x = { Struct.unpack(BIG_8, filled(text:sub(at, at + 31), 32)) }
        for i = 1, 4 do
            x[i] = bxor(x[i], state[4 + i], state[24 + i], band(state[8 + i], state[12 + i]))
            x[4 + i] = bxor(x[4 + i], state[8 + i], state[20 + i], band(state[24 + i], state[28 + i]))
        end
        blocks[#blocks + 1] = Struct.pack(BIG_8, unpack_words(x, 1, 8))
        state = aegis_update(state, x)
    end
    return table.concat(blocks):sub(1, #text)
end

-- SHA-256's constants: 32 bits behind the point of roots of the first primes.
local SHA_START, SHA_ROUND = {}, {}

do
    local number = 2
    while #SHA_ROUND < 64 do
        local is_prime = true
        for i = 2, math.floor(math.sqrt(number)) do
            is_prime = is_prime and number % i ~= 0
        end
        if is_prime then
            SHA_ROUND[#SHA_ROUND + 1] = bit.tobit(math.floor(number ^ (1 / 3) % 1 * 2 ^ 32))
            if #SHA_START < 8 then
                SHA_START[#SHA_START + 1] = bit.tobit(math.floor(math.sqrt(number) % 1 * 2 ^ 32))
            end
        end
        number = number + 1
    end
end

local function sha256(text)
    local h = { unpack_words(SHA_START) }
    local padded = text .. "\128" .. ("\0"):rep((55 - #text) % 64) .. Struct.pack(">i4i4", 0, #text * 8)
    for at = 1, #padded, 64 do
        local w = { Struct.unpack(BIG_16, padded:sub(at, at + 63)) }
        for i = 17, 64 do
            local x, y = w[i - 15], w[i - 2]
            w[i] = bit.tobit(w[i - 16] + bxor(ror(x, 7), ror(x, 18), rshift(x, 3))
                + w[i - 7] + bxor(ror(y, 17), ror(y, 19), rshift(y, 10)))
        end
        local v = { unpack_words(h) }
        for i = 1, 64 do
            local v1, v5 = v[1], v[5]
            local one = v[8] + bxor(ror(v5, 6), ror(v5, 11), ror(v5, 25))
                + bxor(band(v5, v[6]), band(bnot(v5), v[7])) + SHA_ROUND[i] + w[i]
            local two = bxor(ror(v1, 2), ror(v1, 13), ror(v1, 22))
                + bxor(band(v1, v[2]), band(v1, v[3]), band(v[2], v[3]))
            v = { bit.tobit(one + two), v1, v[2], v[3], bit.tobit(v[4] + one), v5, v[6], v[7] }
        end
        for i = 1, 8 do
            h[i] = bit.tobit(h[i] + v[i])
        end
    end
    return Struct.pack(BIG_8, unpack_words(h))
end

local function hmac(key, text)
    local inner, outer = {}, {}
    for i = 1, 64 do
        local byte = key:byte(i) or 0
        inner[i], outer[i] = string.char(bxor(byte, 0x36)), string.char(bxor(byte, 0x5c))
    end
    return sha256(table.concat(outer) .. sha256(table.concat(inner) .. text))
end

-- The key log --------------------------------------------------------------------------------------
--
-- The file that `weaved --key-log` writes: a line for each connection, and one for each key of ESP. Lines
-- that are anything else are passed over.

local KEY_LOG_MAX = 64 * 1024 * 1024
local TAG_LENGTH = 16
local AEGIS_TAG_LENGTH = 32

-- An hour each; more would take seconds to compute.
local EPOCHS_MAX = 4000

-- Sessions in the order of the file, and by public key; keys of ESP by SPI; how much has been read.
local sessions, sessions_by_key, esp_keys, key_log_read = {}, {}, {}, 0

-- By public key: where ML-KEM went into the session key, the features have a key of their own. Its line
-- precedes the session's.
local features_keys = {}

local function forget_keys()
    sessions, sessions_by_key, esp_keys, key_log_read, features_keys = {}, {}, {}, 0, {}
end

local function from_hex(text)
    return (text:gsub("%x%x", function(pair) return string.char(tonumber(pair, 16)) end))
end

local function read_key(line)
    local of_public, features_key = line:match("^features (%x+) (%x+)%s*$")
    if of_public and #features_key == 64 then
        features_keys[of_public] = from_hex(features_key)
    end
    local public, key, dialler, acceptor = line:match("^session (%x+) (%x+) ([%x:]+) ([%x:]+)%s*$")
    if public and #public == 64 and #key == 64 then
        local names = { from_hex((dialler:gsub(":", ""))), from_hex((acceptor:gsub(":", ""))) }
        local session = { key = from_hex(key), dialler = names[1], acceptor = names[2], secrets = {} }
        sessions[#sessions + 1] = session
        session.features_key = features_keys[public]
        sessions_by_key[from_hex(public)] = session
        return
    end
    local spi, key_hex = line:match('^"IPv[46]","[^"]*","[^"]*","0x(%x+)","AES%-GCM[^"]*","0x(%x+)"')
    if spi and #key_hex == 72 then
        local bytes = from_hex(key_hex)
        esp_keys[tonumber(spi, 16)] = { schedule = aes_schedule(bytes:sub(1, 32)), salt = bytes:sub(33) }
    end
end

-- Reads what has been added to the file since it was read last.
local function read_keys()
    local file = mesh.prefs.key_log ~= "" and io.open(mesh.prefs.key_log, "rb")
    if not file then
        return
    end
    local length = file:seek("end")
    if length and length < key_log_read then
        forget_keys()
    end
    if length and length > key_log_read then
        file:seek("set", key_log_read)
        -- The last line may still be written.
        local added = (file:read(KEY_LOG_MAX) or ""):match("^.*\n") or ""
        key_log_read = key_log_read + #added
        for line in added:gmatch("[^\r\n]+") do
            read_key(line)
        end
    end
    file:close()
end

-- What the two sides of an epoch's key are made from: see docs/protocol/crypto.md.
local function epoch_secret(session, cipher, sender, receiver, epoch)
    local secrets = session.secrets[cipher .. sender]
    if not secrets then
        local extracted = hmac("weaved sleeve " .. cipher, session.key)
        secrets = { [0] = hmac(extracted, "first" .. sender .. receiver .. "\0\0\1"), known = 0 }
        session.secrets[cipher .. sender] = secrets
    end
    for i = secrets.known, epoch - 1 do
        secrets[i + 1] = hmac(secrets[i], "next" .. sender .. receiver .. Struct.pack(">I2", i) .. "\1")
        secrets.known = i + 1
    end
    return secrets[epoch]
end

-- The sender field of a peer's further lane: see docs/protocol/sleeve.md.
local function lane_name(name, lane)
    local factor, product = { 0x9e, 0x37, 0x79, 0xb9, 0x7f, 0x4b }, {}
    local carry = 0
    for place = 0, NAME_LENGTH - 1 do
        for i = 0, place do
            carry = carry + name:byte(NAME_LENGTH - i) * factor[NAME_LENGTH - (place - i)]
        end
        product[NAME_LENGTH - place], carry = carry % 256, math.floor(carry / 256)
    end
    product[1] = product[1] - product[1] % 2 + 1
    product[NAME_LENGTH] = product[NAME_LENGTH] - product[NAME_LENGTH] % 16 + lane
    return string.char(unpack_words(product))
end

local function lane_of(field)
    return field:byte(1) % 2 == 1 and field:byte(NAME_LENGTH) % 16 or 0
end

-- A lane is a session of its own. Its `fields` are the sender fields of the two peers.
local function lane_session(session, lane)
    if lane == 0 then
        return session
    end
    local name = "lane " .. lane
    if not session[name] then
        local secret = hmac(hmac("weaved lanes", session.key), "\0\1")
        local dialler, acceptor = session.dialler, session.acceptor
        session[name] = {
            key = hmac(secret, string.char(lane) .. "\1"), dialler = dialler, acceptor = acceptor, secrets = {},
            fields = { [dialler] = lane_name(dialler, lane), [acceptor] = lane_name(acceptor, lane) },
        }
    end
    return session[name]
end

local function field_of(session, name)
    return session.fields and session.fields[name] or name
end

-- The key material of the epoch in a sequence field, 64 bytes; nil if the epoch is too far ahead.
local function epoch_key(session, cipher, sender, receiver, sequence)
    local epoch = Struct.unpack(">I2", sequence) % 0x8000
    local name = cipher .. sender .. epoch
    if not session[name] and epoch <= EPOCHS_MAX then
        local secret = epoch_secret(session, cipher, sender, receiver, epoch)
        local info = "key" .. sender .. receiver .. Struct.pack(">I2", epoch)
        local first = hmac(secret, info .. "\1")
        session[name] = { material = first .. hmac(secret, first .. info .. "\2") }
    end
    return session[name]
end

-- A start value with the sequence field XORed into its last eight bytes.
local function nonce_of(start, sequence)
    local s1, s2 = Struct.unpack(">i4i4", start:sub(-8))
    local n1, n2 = Struct.unpack(">i4i4", sequence)
    return start:sub(1, -9) .. Struct.pack(">i4i4", bxor(s1, n1), bxor(s2, n2))
end

-- The ways in which sleeve's datagrams are sealed. Each takes the sequence field and what follows the
-- shortest tag, and returns the plaintext.
local seals = {}

function seals.gcm(session, sender, receiver, sequence, text)
    local key = epoch_key(session, "aes-256-gcm", sender, receiver, sequence)
    if not key then
        return ""
    end
    key.schedule = key.schedule or aes_schedule(key.material:sub(1, 32))
    return open_gcm(key.schedule, nonce_of(key.material:sub(33, 44), sequence), text)
end

function seals.aegis(session, sender, receiver, sequence, text)
    local key = epoch_key(session, "aegis-128l", sender, receiver, sequence)
    if not key then
        return ""
    end
    return open_aegis(key.material:sub(1, 16), nonce_of(key.material:sub(17, 32), sequence),
        field_of(session, sender) .. sequence, text:sub(AEGIS_TAG_LENGTH - TAG_LENGTH + 1))
end

function seals.box(session, sender, _, sequence, text)
    local origin = sender == session.dialler and "\128" or "\0"
    return open_box(session.key, origin .. ("\0"):rep(15) .. sequence, text)
end

-- Whether a datagram begins with a record of the sender's own, or for the receiver itself. Most do, and
-- with a wrong key none does.
local function is_between(start, sender, receiver)
    if #start < 2 * NAME_LENGTH then
        return false
    end
    local first = start:byte(1)
    local source = string.char(first - first % 2) .. start:sub(2, NAME_LENGTH)
    return source == sender or start:sub(NAME_LENGTH + 1, 2 * NAME_LENGTH) == receiver
end

-- The session and the seal of a datagram; nil if no key of the log fits.
local function find_seal(field, sequence, text)
    local start = text:sub(1, AEGIS_TAG_LENGTH - TAG_LENGTH + 2 * NAME_LENGTH)
    for i = #sessions, 1, -1 do
        local session = lane_session(sessions[i], lane_of(field))
        local sender, receiver = session.dialler, session.acceptor
        if field ~= field_of(session, sender) then
            sender, receiver = receiver, sender
        end
        if field == field_of(session, sender) then
            for _, seal in pairs(seals) do
                if is_between(seal(session, sender, receiver, sequence, start), sender, receiver) then
                    local tag_length = seal == seals.aegis and AEGIS_TAG_LENGTH or TAG_LENGTH
                    return {
                        session = session, sender = sender, receiver = receiver, open = seal, tag_length = tag_length,
                    }
                end
            end
        end
    end
    return nil
end

-- A text as other dissectors want it.
local function as_buffer(text, name)
    return ByteArray.new(text, true):tvb(name)
end

function mesh.init()
    nicknames, names_of_short, directions, found, seal_of = {}, {}, {}, {}, {}
    forget_keys()
    read_keys()
end

-- Gob: Go's encoding, in which features and gossip are written -----------------------------------

local ELEMENTS_MAX = 20000
local DEPTH_MAX = 30

local function gob_reader(text)
    local reader = { at = 1, stop = #text, types = {}, elements = 0 }

    function reader.byte()
        if reader.at > reader.stop then
            error("cut off", 0)
        end
        reader.at = reader.at + 1
        return text:byte(reader.at - 1)
    end

    -- Up to 53 bits a number, above that eight bytes as text.
    function reader.uint()
        local first = reader.byte()
        if first < 128 then
            return first
        end
        local count = 256 - first
        if count > 8 then
            error("no number", 0)
        end
        local value, high, low = 0, 0, 0
        for i = 1, count do
            local byte = reader.byte()
            value = value * 256 + byte
            if i <= count - 4 then
                high = high * 256 + byte
            else
                low = low * 256 + byte
            end
        end
        if high >= 0x200000 then
            return tostring(UInt64.new(low, high))
        end
        return value
    end

    function reader.int()
        local value = reader.uint()
        if type(value) == "string" then
            return value
        end
        if value % 2 == 1 then
            return -(value - 1) / 2 - 1
        end
        return value / 2
    end

    -- A length or a count, which can never exceed the bytes that are left.
    function reader.length()
        local length = reader.uint()
        if type(length) == "string" or length > reader.stop - reader.at + 1 then
            error("cut off", 0)
        end
        return length
    end

    function reader.text()
        local length = reader.length()
        reader.at = reader.at + length
        return text:sub(reader.at - length, reader.at - 1)
    end

    function reader.count()
        local count = reader.length()
        reader.elements = reader.elements + count
        if reader.elements > ELEMENTS_MAX then
            error("too long to be shown", 0)
        end
        return count
    end

    -- Calls `field` with the number of each field that a struct has.
    function reader.struct(field)
        local number = -1
        while true do
            local step = reader.uint()
            if step == 0 then
                return
            end
            if type(step) == "string" then
                error("no field", 0)
            end
            number = number + step
            field(number)
        end
    end

    -- What a type or a field is called, and the number of a type.
    local function named()
        local read = {}
        reader.struct(function(number)
            if number == 0 then
                read.name = reader.text()
            elseif number == 1 then
                read.type = reader.int()
            else
                error("no definition", 0)
            end
        end)
        return read
    end

    local function fields_of_struct()
        local fields = {}
        for i = 1, reader.count() do
            fields[i] = named()
        end
        return fields
    end

    local KINDS = { [0] = "list", "list", "struct", "map", "opaque", "opaque", "opaque" }

    local function definition()
        local defined = {}
        reader.struct(function(kind)
            defined.kind = KINDS[kind]
            if not defined.kind then
                error("no definition", 0)
            end
            reader.struct(function(number)
                if number == 0 then
                    named()
                elseif kind == 2 and number == 1 then
                    defined.fields = fields_of_struct()
                elseif kind == 3 and number == 1 then
                    defined.key = reader.int()
                elseif kind == 3 and number == 2 or kind < 2 and number == 1 then
                    defined.element = reader.int()
                elseif kind == 0 and number == 2 then
                    reader.int()
                else
                    error("no definition", 0)
                end
            end)
        end)
        return defined
    end

    local value

    local BUILT_IN = {
        [1] = function() return reader.uint() ~= 0 end,
        [2] = function() return reader.int() end,
        [3] = function() return reader.uint() end,
        [4] = function() return reader.uint() end,
        [5] = function() return { bytes = reader.text() } end,
        [6] = function() return reader.text() end,
    }

    local COMPOSED = {
        opaque = function() return { bytes = reader.text() } end,
        list = function(defined, depth)
            local list = { list = true }
            for i = 1, reader.count() do
                list[i] = value(defined.element, depth)
            end
            return list
        end,
        map = function(defined, depth)
            local map = { map = true }
            for i = 1, reader.count() do
                local key = value(defined.key, depth)
                map[i] = { name = key, value = value(defined.element, depth) }
            end
            return map
        end,
        struct = function(defined, depth)
            local struct = { of = {} }
            reader.struct(function(number)
                local field = (defined.fields or {})[number + 1]
                if not field then
                    error("no such field", 0)
                end
                local read = value(field.type, depth)
                struct[#struct + 1] = { name = field.name or "", value = read }
                struct.of[field.name or ""] = read
            end)
            return struct
        end,
    }

    function value(type_number, depth)
        if depth > DEPTH_MAX then
            error("nested too deep", 0)
        end
        local built_in = BUILT_IN[type_number]
        if built_in then
            return built_in()
        end
        local defined = reader.types[type_number]
        if not defined then
            error("a type without definition", 0)
        end
        return COMPOSED[defined.kind](defined, depth + 1)
    end

    -- The next value of the stream; nil at its end.
    function reader.next()
        while reader.at <= reader.stop do
            local length = reader.length()
            if length == 0 then
                return nil
            end
            local after = reader.at + length
            local number = reader.int()
            if type(number) == "string" then
                error("no type", 0)
            end
            if number < 0 then
                reader.types[-number] = definition()
                reader.at = after
            else
                local defined = reader.types[number]
                if not (defined and defined.kind == "struct") then
                    reader.byte()
                end
                local read = value(number, 0)
                reader.at = after
                return read
            end
        end
        return nil
    end

    return reader
end

-- All values of a text; nil if it is not written so.
local function gob_values(text)
    local reader = gob_reader(text)
    local values = {}
    local ok = pcall(function()
        while true do
            local read = reader.next()
            if read == nil then
                return
            end
            values[#values + 1] = read
        end
    end)
    return ok and #values > 0 and values or nil
end

-- What people read: text as it is, other bytes as hexadecimal numbers.
local function printable(bytes)
    if bytes:find("^[%g ]*$") then
        return bytes
    end
    return name_of_bytes(bytes:sub(1, 64)) .. (#bytes > 64 and "…" or "")
end

local function scalar(read)
    if type(read) == "table" and read.bytes then
        return #read.bytes == NAME_LENGTH and shown(name_of_bytes(read.bytes)) or printable(read.bytes)
    end
    if type(read) == "string" then
        return printable(read)
    end
    if type(read) == "number" then
        return string.format("%.0f", read)
    end
    return tostring(read)
end

-- Adds a value and what it consists of.
local function add_value(tree, range, label, read)
    if type(read) ~= "table" or read.bytes then
        tree:add(m.value, range, scalar(read), label .. ": " .. scalar(read))
        return
    end
    local item = tree:add(m.value, range, label, label .. (read.list and " [" .. #read .. "]" or ""))
    for i, each in ipairs(read) do
        if read.list then
            add_value(item, range, tostring(i), each)
        else
            add_value(item, range, scalar(each.name), each.value)
        end
    end
end

-- The mesh ----------------------------------------------------------------------------------------

-- Nicknames and short ids from an update of the topology: a struct and a list for each peer.
local function learn_topology(values)
    for _, peer in ipairs(values) do
        local of = type(peer) == "table" and peer.of
        if of and type(of.NameByte) == "table" and of.NameByte.bytes then
            learn(name_of_bytes(of.NameByte.bytes), of.NickName or "", of.HasShortID and of.ShortID or nil)
        end
    end
end

local function name_of_number(number)
    if type(number) ~= "number" then
        return tostring(number)
    end
    local parts = {}
    for i = NAME_LENGTH, 1, -1 do
        parts[i] = string.format("%02x", number % 256)
        number = math.floor(number / 256)
    end
    return table.concat(parts, ":")
end

local function add_features(tree, range, map)
    local of = {}
    for _, pair in ipairs(map) do
        of[scalar(pair.name)] = scalar(pair.value)
    end
    learn(of.Name, of.NickName, tonumber(of.ShortID))
    for _, pair in ipairs(map) do
        local name, value = scalar(pair.name), scalar(pair.value)
        if name == "Name" then
            tree:add(m.name, range, value)
        elseif name == "NickName" then
            tree:add(m.nickname, range, value)
        else
            tree:add(m.feature, range, value, name .. ": " .. value)
        end
    end
    return "features of " .. short_shown(of.Name or "?")
end

local function add_payload(tree, range, channel, payload)
    local values = gob_values(payload)
    if not values then
        tree:add(m.data, range)
        return #payload .. " bytes"
    end
    if channel == "topology" then
        learn_topology(values)
    end
    for i, read in ipairs(values) do
        add_value(tree, range, "Value " .. i, read)
    end
    return channel == "topology" and math.floor((#values + 1) / 2) .. " peers" or #payload .. " bytes"
end

local GOSSIP = 4
local UNICAST = 5
local CONTROL = 7

local function add_envelope(tree, range, kind)
    local values = gob_values(range:raw())
    local last = values and values[#values]
    if not (last and type(last) == "table" and last.bytes and #values >= 3) then
        tree:add(m.data, range)
        return ""
    end
    local channel, source = scalar(values[1]), name_of_number(values[2])
    tree:add(m.channel, range, channel)
    tree:add(m.source, range, source):append_text(in_brackets(source))
    local text = " " .. channel .. " from " .. short_shown(source)
    if kind == UNICAST then
        local destination = name_of_number(values[3])
        tree:add(m.destination, range, destination):append_text(in_brackets(destination))
        text = text .. " to " .. short_shown(destination)
    end
    return text .. ": " .. add_payload(tree, range, channel, last.bytes)
end

local KIND_NAMES = {
    [0] = "heartbeat", "heartbeat received", "fragmentation test received", "MTU probe received",
    "gossip", "unicast", "broadcast", "overlay control", "identity", "keyring",
    "handover", "replaces", "membership",
}
local IDENTITY, IDENTITY_KINDS = 8, 6
local KEYRING, PROOF_LENGTH = 9, 32
local HANDOVER, REPLACES, REPLACES_LENGTH = 10, 11, 10
local MEMBERSHIP, MEMBERSHIP_KINDS = 12, 5

local function add_message(tree, range)
    local kind = range(0, 1):uint()
    tree:add(m.kind, range(0, 1))
    local text = KIND_NAMES[kind] or "message " .. kind
    local length = range:len()
    if kind >= GOSSIP and kind < CONTROL and length > 1 then
        return text .. add_envelope(tree, range(1), kind)
    end
    if kind == CONTROL and length >= 3 then
        tree:add(m.overlay, range(1, 1))
        tree:add(m.tag, range(2, 1))
        text = text .. " " .. range(1, 1):uint() .. "/" .. range(2, 1):uint()
        if length == 5 then
            tree:add(m.mtu, range(3, 2))
        elseif length > 3 then
            tree:add(m.data, range(3))
        end
    elseif kind == 3 and length == 3 then
        tree:add(m.mtu, range(1, 2))
    elseif length > 1 then
        tree:add(m.data, range(1))
    end
    return text
end

-- Each side numbers its messages; the first byte of the nonce tells a dialler's from the other's.
local DIALLER, ACCEPTOR = "\192", "\64"
local BOX_MAX = 1024 * 1024
local START_LENGTH = 32
local MESSAGES_LOST_MAX = 20

local function session_of(said)
    for _, public in ipairs(directions[said.connection .. "/keys"] or {}) do
        if not sessions_by_key[public] then
            read_keys()
        end
        if sessions_by_key[public] then
            return sessions_by_key[public]
        end
    end
    return nil
end

local function is_message(start, length)
    local kind = start:byte(1)
    if kind < GOSSIP then
        return length == (kind == 3 and 3 or 1)
    end
    if kind == KEYRING then
        -- A member without passwords sends an empty list.
        return length % PROOF_LENGTH == 1
    end
    if kind == HANDOVER or kind == REPLACES then
        return length == (kind == REPLACES and REPLACES_LENGTH or 1)
    end
    if kind == MEMBERSHIP then
        return length >= 2 and start:byte(2) >= 1 and start:byte(2) <= MEMBERSHIP_KINDS
    end
    if kind == IDENTITY then
        return length >= 2 and start:byte(2) >= 1 and start:byte(2) <= IDENTITY_KINDS
    end
    -- Gossip begins with its channel, a string of gob's.
    return kind == CONTROL and length >= 3 or kind < CONTROL and start:find("^.\12%z", 2) ~= nil
end

-- Features begin with the definition of a map.
local function is_features(start)
    return start:find("^.\255[\129-\255]\4") ~= nil
end

-- The text in a box with a number, if it begins as it should.
local function open_numbered(key, origin, number, box, is_readable)
    local nonce = origin .. ("\0"):rep(15) .. Struct.pack(">i4i4", 0, number)
    local text = box:sub(TAG_LENGTH + 1)
    if is_readable(open_box(key, nonce, text:sub(1, START_LENGTH)), #text) then
        return as_buffer(open_box(key, nonce, text), "Decrypted message")()
    end
    return nil
end

-- Features are the first box of each direction, and show whether the key fits and who has dialled.
local function open_features(said, box)
    local session = #box > TAG_LENGTH and #box <= BOX_MAX and session_of(said)
    for _, origin in ipairs(session and { DIALLER, ACCEPTOR } or {}) do
        local text = open_numbered(session.features_key or session.key, origin, 0, box, is_features)
        if text then
            said.origin, said.number = origin, 1
            return text
        end
    end
    return nil
end

-- What is in a later box; nil if that cannot be known. Where the capture has a gap, numbers are skipped.
local function open_message(said, box)
    local session = #box > TAG_LENGTH and #box <= BOX_MAX and session_of(said)
    local first = said.number or 0
    said.number = first + 1
    if session and said.name then
        -- Version 1 has features in clear, which tell who it is.
        said.origin = said.name == session.dialler and DIALLER or ACCEPTOR
    end
    for number = first, session and said.origin and first + MESSAGES_LOST_MAX or -1 do
        local text = open_numbered(session.key, said.origin, number, box, is_message)
        if text then
            said.number = number + 1
            return text
        end
    end
    return nil
end

-- Remembers a public key for the time when both sides' are known.
local function keep_key(said, public)
    local name = said.connection .. "/keys"
    local keys = directions[name] or {}
    directions[name] = keys
    keys[#keys + 1] = public
end

-- The parts of a connection. Each takes what a direction has said so far and the bytes that are there,
-- and tells how many it needs; with all of them there it adds them, and says what comes next.
local HEADER_LENGTH = 7
local KEY_LENGTH = 32
local parts = {}

parts.header = {
    needs = function() return HEADER_LENGTH end,
    add = function(tree, range, said)
        tree:add(m.version_min, range(5, 1))
        tree:add(m.version_max, range(6, 1))
        said.max = range(6, 1):uint()
        return "versions " .. range(5, 1):uint() .. " to " .. said.max, "key"
    end,
}

parts.key = {
    needs = function(range) return range(0, 1):uint() == 1 and 1 + KEY_LENGTH or 1 end,
    add = function(tree, range, said)
        said.encrypted = range:len() > 1
        tree:add(m.encrypted, range(0, 1))
        if said.encrypted then
            tree:add(m.key, range(1))
            keep_key(said, range(1):raw())
        end
        return said.encrypted and "public key" or "not encrypted", "features"
    end,
}

local function needs_message(range)
    return range:len() < 4 and 4 or 4 + range(0, 4):uint()
end

local function add_box(tree, range)
    tree:add(m.length, range(0, 4))
    if range:len() > 4 then
        tree:add(m.box, range(4))
    end
    return "encrypted, " .. range:len() - 4 .. " bytes"
end

parts.features = {
    needs = needs_message,
    add = function(tree, range, said)
        local text = range:len() > 4 and range(4)
        if said.encrypted then
            local box = add_box(tree, range)
            text = text and open_features(said, text:raw())
            if not text then
                return box, "message"
            end
        else
            tree:add(m.length, range(0, 4))
        end
        local values = text and gob_values(text:raw())
        if not values or type(values[1]) ~= "table" or not values[1].map then
            tree:add_proto_expert_info(unreadable)
            return "unreadable features", "message"
        end
        return add_features(tree, text, values[1]), "message"
    end,
}

parts.message = {
    needs = needs_message,
    add = function(tree, range, said)
        if said.encrypted then
            local box = add_box(tree, range)
            local text = range:len() > 4 and open_message(said, range(4):raw())
            return text and add_message(tree, text) or box, "message"
        end
        tree:add(m.length, range(0, 4))
        return range:len() > 4 and add_message(tree, range(4)) or "nothing", "message"
    end,
}

-- Version 1 is one gob stream after the header: features, then messages as texts.
local function gob_length(range)
    local first = range(0, 1):uint()
    if first < 128 then
        return 1 + first
    end
    local count = 256 - first
    if count > 4 then
        return nil
    end
    if range:len() < 1 + count then
        return 1 + count
    end
    return 1 + count + range(1, count):uint()
end

parts.stream = {
    needs = gob_length,
    add = function(tree, range, said)
        said.stream = (said.stream or "")
        local bytes = range:raw()
        local values = gob_values(said.stream .. bytes)
        if not values then
            -- A definition, which the next value needs.
            said.stream = said.stream .. bytes
            return "definition", "stream"
        end
        local read = values[#values]
        if type(read) == "table" and read.map then
            for _, pair in ipairs(read) do
                if scalar(pair.name) == "PublicKey" then
                    said.encrypted = true
                    keep_key(said, from_hex(scalar(pair.value)))
                end
            end
            said.stream = ""
            for _, pair in ipairs(read) do
                said.name = scalar(pair.name) == "Name" and from_hex((scalar(pair.value):gsub(":", ""))) or said.name
            end
            return add_features(tree, range, read), "stream"
        end
        if type(read) ~= "table" or not read.bytes or #read.bytes == 0 then
            tree:add_proto_expert_info(unreadable)
            return "unreadable", "stream"
        end
        local text = range(range:len() - #read.bytes)
        if said.encrypted then
            tree:add(m.box, text)
            local opened = open_message(said, read.bytes)
            return opened and add_message(tree, opened) or "encrypted, " .. #read.bytes .. " bytes", "stream"
        end
        return add_message(tree, text), "stream"
    end,
}

local function copy_of(said)
    local copy = {}
    for name, value in pairs(said) do
        copy[name] = value
    end
    return copy
end

-- What this direction has said before these bytes, as it was when they were looked at first.
local function direction_at(range, pinfo)
    local stream = tcp_stream()
    local connection = stream and tostring(stream.value) or "?"
    local key = connection .. "/" .. tostring(pinfo.src) .. ":" .. pinfo.src_port
    local where = pinfo.number .. "/" .. range:len() .. "/" .. range(0, math.min(range:len(), 24)):raw()
    if pinfo.visited and found[where] then
        return copy_of(found[where]), connection
    end
    local said = directions[key]
    if not said or range:len() >= 5 and range(0, 5):raw() == "weave" then
        said = { part = "header", connection = connection }
        directions[key] = said
    end
    found[where] = copy_of(said)
    return said, connection
end

-- Whether bytes can be the part that they are taken for: not after a gap in the capture.
local function is_plausible(said, range)
    if said.part == "header" then
        local known = ("weave"):sub(1, math.min(5, range:len()))
        return range(0, #known):raw() == known
    end
    if said.part == "key" then
        return range(0, 1):uint() <= 1
    end
    if said.part == "stream" then
        return gob_length(range) ~= nil
    end
    return range:len() < 4 or range(0, 4):uint() <= MESSAGE_MAX
end

function mesh.dissector(buffer, pinfo, tree)
    local length = buffer:len()
    if length == 0 then
        return 0
    end
    pinfo.cols.protocol = "Weave"
    local said, connection = direction_at(buffer(), pinfo)
    local item = tree:add(mesh, buffer())
    local texts, at = {}, 0
    while at < length do
        local rest = buffer(at)
        if said.part == "key" then
            -- The lower of the two highest versions counts; the other side's is known by now.
            said.version = math.min(said.max or 2, directions[connection .. "/max"] or 2)
            if said.version == 1 then
                said.part = "stream"
            end
        end
        if not is_plausible(said, rest) then
            item:add(m.data, rest)
            texts[#texts + 1] = "continued"
            break
        end
        local part = parts[said.part]
        local needs = part.needs(rest)
        if needs > rest:len() then
            if pinfo.can_desegment > 0 and buffer:reported_len() == length then
                pinfo.desegment_offset = at
                pinfo.desegment_len = needs - rest:len()
            else
                item:add(m.data, rest)
                texts[#texts + 1] = "cut off"
            end
            break
        end
        local range = buffer(at, needs)
        local text, after = part.add(item:add(mesh, range, "Message"), range, said)
        if said.part == "header" then
            local key = connection .. "/max"
            directions[key] = math.min(directions[key] or said.max, said.max)
        end
        said.part = after
        texts[#texts + 1] = text
        at = at + needs
    end
    if #texts > 0 then
        pinfo.cols.info = table.concat(texts, "; ")
    end
    return length
end

-- Frames -------------------------------------------------------------------------------------------

-- Shows a frame of the switch as any other, and who has sent it to whom before it. What the capture has
-- cut off is filled up, as other dissectors take the end of a part for the end of the packet.
local function add_frame(range, length, pinfo, tree, way)
    if range:len() >= length then
        ethernet:call(range:tvb(), pinfo, tree)
    elseif range:len() >= ETHERNET_LENGTH then
        local padded = range:bytes()
        padded:set_size(length)
        for i = range:len(), length - 1 do
            -- As an option or a length, 1 does less harm than 0.
            padded:set_index(i, 1)
        end
        ethernet:call(padded:tvb("Frame, cut off by the capture"), pinfo, tree)
    end
    pinfo.cols.info:prepend("[" .. way .. "] ")
end

local function is_special(range)
    local there = math.min(range:len(), ETHERNET_LENGTH)
    return range(0, there):raw() == string.rep("\0", there)
end

-- Sleeve -------------------------------------------------------------------------------------------

local RECORD_LENGTH = 14
local TEST_LENGTH = 60001
local HEARTBEAT_LENGTH = 22
local BOX_OFFSET = 14

-- Whether records fill the rest of a datagram; encrypted ones look like that once in a few thousand.
local function has_records(buffer, start, whole)
    local at, there = start, buffer:len()
    while at + RECORD_LENGTH <= there do
        at = at + RECORD_LENGTH + buffer(at + 12, 2):uint()
    end
    return at == whole or at > there and at <= whole
end

local ECHO_NAMES = { [23] = "echo request", [24] = "echo reply" }

local function add_special(tree, range, length)
    if length == HEARTBEAT_LENGTH and range:len() == length then
        tree:add(s.special, range, "heartbeat")
        tree:add(s.uid, range(14, 8))
        return "heartbeat"
    end
    if length == TEST_LENGTH then
        tree:add(s.special, range, "fragmentation test")
        return "fragmentation test"
    end
    if ECHO_NAMES[length] then
        tree:add(s.special, range, ECHO_NAMES[length])
        return ECHO_NAMES[length]
    end
    tree:add(s.special, range, "MTU probe")
    tree:add(s.mtu, range(0, 0), length - ETHERNET_LENGTH):set_generated()
    return "MTU probe " .. length - ETHERNET_LENGTH
end

local function add_record(buffer, at, pinfo, tree)
    local header = buffer(at, RECORD_LENGTH)
    local length = header(12, 2):uint()
    local there = math.min(length, buffer:len() - at - RECORD_LENGTH)
    local item = tree:add(sleeve, buffer(at, RECORD_LENGTH + there), "Frame")
    -- The group bit of the source marks a checksum that is left to the receiver.
    local first = header(0, 1):uint()
    local partial = first % 2
    local source = name_of_bytes(string.char(first - partial) .. header(1, 5):raw())
    item:add(s.source, header(0, 6), Address.ether(source)):append_text(in_brackets(source))
    local destination = add_peer(item, s.destination, header(6, 6))
    if partial == 1 then
        item:add(s.partial, header(0, 1), 1)
    end
    item:add(s.length, header(12, 2))
    local way = short_shown(source) .. " > " .. short_shown(destination)
    if there > 0 then
        local frame = buffer(at + RECORD_LENGTH, there)
        if is_special(frame) then
            pinfo.cols.info = "[" .. way .. "] " .. add_special(item, frame, length)
        else
            add_frame(frame, length, pinfo, item, way)
        end
    end
    return RECORD_LENGTH + length
end

local function add_records(buffer, start, pinfo, tree)
    local at = start
    while at + RECORD_LENGTH <= buffer:len() do
        at = at + add_record(buffer, at, pinfo, tree)
    end
end

-- The records of a datagram that is encrypted; nil without the key. The way it came tells the last key,
-- which is tried first; datagrams that are passed on for others are found by it alone.
local function open_datagram(buffer, flow)
    local field, sequence = buffer(0, NAME_LENGTH):raw(), buffer(NAME_LENGTH, 8):raw()
    local text = buffer(BOX_OFFSET + TAG_LENGTH):raw()
    local last = seal_of[flow]
    local plain = last and last.open(last.session, last.sender, last.receiver, sequence, text) or ""
    if plain ~= "" then
        local opened = as_buffer(plain, "Decrypted frames")
        if has_records(opened, 0, buffer:reported_len() - BOX_OFFSET - last.tag_length) then
            return opened
        end
    end
    read_keys()
    local seal = find_seal(field, sequence, text)
    if seal then
        seal_of[flow] = seal
        return as_buffer(seal.open(seal.session, seal.sender, seal.receiver, sequence, text), "Decrypted frames")
    end
    return nil
end

-- What is to be seen without the key. The length of the text is 16 too high with AEGIS, unless it was opened.
local function add_seal(buffer, pinfo, tree, tag_length)
    local sequence = buffer(NAME_LENGTH, 8)
    local df = sequence(0, 1):uint() >= 128 and 1 or 0
    local number = UInt64.new(sequence(4, 4):uint(), sequence(0, 4):uint() % 0x80000000)
    local fields = tree:add(s.sequence, sequence)
    fields:add(s.df, sequence(0, 1), df)
    fields:add(s.number, sequence, number)
    if buffer:len() > BOX_OFFSET then
        tree:add(s.box, buffer(BOX_OFFSET))
        local text = math.max(0, buffer:reported_len() - BOX_OFFSET - tag_length)
        pinfo.cols.info:append(", number " .. tostring(number) .. (df == 1 and " (DF)" or "")
            .. ", " .. text .. " bytes")
    end
end

function sleeve.dissector(buffer, pinfo, tree)
    local length = buffer:len()
    if length < NAME_LENGTH then
        return 0
    end
    pinfo.cols.protocol = "Sleeve"
    local item = tree:add(sleeve, buffer())
    local sender = add_peer(item, s.sender, buffer(0, NAME_LENGTH))
    local lane = lane_of(buffer(0, NAME_LENGTH):raw())
    if lane > 0 then
        item:add(s.lane, buffer(NAME_LENGTH - 1, 1), lane)
    end
    local flow = tostring(pinfo.src) .. " " .. pinfo.src_port .. " " .. tostring(pinfo.dst) .. " " .. pinfo.dst_port
    local is_clear = has_records(buffer, NAME_LENGTH, buffer:reported_len())
    local opened = (seal_of[flow] or not is_clear) and length > BOX_OFFSET + TAG_LENGTH and open_datagram(buffer, flow)
    if is_clear and not opened then
        add_records(buffer, NAME_LENGTH, pinfo, item)
        return length
    end
    pinfo.cols.info = "[" .. (lane > 0 and "lane " .. lane or short_shown(sender)) .. "] encrypted"
    if length >= BOX_OFFSET then
        add_seal(buffer, pinfo, item, opened and seal_of[flow].tag_length or TAG_LENGTH)
    end
    if opened then
        add_records(opened, 0, pinfo, item)
    end
    return length
end

-- The fast datapath: VXLAN whose network identifier is two short ids ------------------------------

local VXLAN_LENGTH = 8

function fastdp.dissector(buffer, pinfo, tree)
    if buffer:len() < VXLAN_LENGTH or buffer(0, 4):uint() ~= 0x08000000 then
        return 0
    end
    pinfo.cols.protocol = "Weave VXLAN"
    local item = tree:add(fastdp, buffer(0, VXLAN_LENGTH))
    local ids = buffer(4, 3):uint()
    local destination, source = math.floor(ids / 4096), ids % 4096
    local function add(field, range, id)
        local name = names_of_short[id]
        item:add(field, range):append_text(name and " (" .. shown(name) .. ")" or "")
        return name and short_shown(name) or tostring(id)
    end
    local to = add(f.destination, buffer(4, 2), destination)
    local way = add(f.source, buffer(5, 2), source) .. " > " .. to
    if buffer:len() == VXLAN_LENGTH then
        return VXLAN_LENGTH
    end
    local frame = buffer(VXLAN_LENGTH)
    if is_special(frame) then
        pinfo.cols.info = "[" .. way .. "] heartbeat"
        if frame:len() >= 24 then
            item:add(f.uid, frame(14, 8))
            item:add(f.length, frame(22, 2))
        end
    else
        add_frame(frame, buffer:reported_len() - VXLAN_LENGTH, pinfo, tree, way)
    end
    return buffer:len()
end

-- ESP, in which the kernel encrypts the fast datapath ------------------------------------------------

local ESP_HEADER_LENGTH = 16
local UDP_HEADER_LENGTH = 8
local built_in, udp = Dissector.get("esp"), Dissector.get("udp")

-- The UDP datagram in a packet; nil without its key.
local function open_esp(buffer)
    local key = esp_keys[buffer(0, 4):uint()]
    local text = key and open_gcm(key.schedule, key.salt .. buffer(8, 8):raw(), buffer(ESP_HEADER_LENGTH):raw())
    local length = text and #text >= UDP_HEADER_LENGTH and Struct.unpack(">I2", text, 5)
    if length and length >= UDP_HEADER_LENGTH and length <= buffer:reported_len() - ESP_HEADER_LENGTH - TAG_LENGTH then
        return as_buffer(text:sub(1, length), "Decrypted datagram")
    end
    return nil
end

function esp.dissector(buffer, pinfo, tree)
    local used = built_in:call(buffer, pinfo, tree)
    local opened = buffer:len() > ESP_HEADER_LENGTH and open_esp(buffer)
    if opened then
        udp:call(opened, pinfo, tree)
    end
    return used
end

-- Echoes of `weave ping` --------------------------------------------------------------------------

local ECHO_LENGTH = 18

function echo.dissector(buffer, pinfo, tree)
    if buffer:len() < ECHO_LENGTH or buffer(0, 4):raw() ~= "WDEC" or buffer(4, 1):uint() ~= 1 then
        return 0
    end
    local item = tree:add(echo, buffer())
    item:add(e.kind, buffer(5, 1))
    item:add(e.sequence, buffer(6, 2))
    item:add(e.nonce, buffer(8, 8))
    item:add(e.length, buffer(16, 2))
    pinfo.cols.protocol = "Weave Echo"
    local kind = buffer(5, 1):uint() == 1 and "request" or "reply"
    pinfo.cols.info = kind .. " " .. buffer(6, 2):uint()
    return buffer:len()
end

-- Where they are found ----------------------------------------------------------------------------

local registered

local function register(port)
    local tcp_ports, udp_ports = DissectorTable.get("tcp.port"), DissectorTable.get("udp.port")
    if registered then
        tcp_ports:remove(registered, mesh)
        udp_ports:remove(registered, sleeve)
        udp_ports:remove(registered + 1, fastdp)
    end
    tcp_ports:add(port, mesh)
    udp_ports:add(port, sleeve)
    udp_ports:add(port + 1, fastdp)
    registered = port
end

function mesh.prefs_changed()
    if mesh.prefs.port ~= registered and mesh.prefs.port > 0 and mesh.prefs.port < 65535 then
        register(mesh.prefs.port)
    end
end

register(PORT)
DissectorTable.get("ethertype"):add(ECHO_TYPE, echo)
DissectorTable.get("ip.proto"):add(ESP_PROTOCOL, esp)
