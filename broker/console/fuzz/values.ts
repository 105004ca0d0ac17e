// Fuzzes the readers of values with changed copies of sound ones: `scripts/pages fuzz ROUNDS SEED`. A reader may refuse a value
// with a plain Error. Otherwise it must give valid JSON for a whole value, and the layout must keep its meaning.
import { readAvro } from "../src/values/avro";
import { Reader, hexOf } from "../src/values/bytes";
import { layOut } from "../src/values/json";
import { ProtoSchema } from "../src/values/proto_schema";
import { readMessagePlaces, readProtobuf } from "../src/values/protobuf";

declare const ROUNDS: number;
declare const SEED: number;

const AVRO = JSON.stringify({
  type: "record",
  name: "Order",
  fields: [
    { type: "long", logicalType: "timestamp-micros" },
    { type: "bytes", logicalType: "decimal", scale: 2 },
    { type: "enum", name: "State", symbols: ["NEW", "PAID"] },
    { type: "map", values: "float" },
    { type: "array", items: "string" },
    ["null", "Order", "State"],
  ].map((type, nth) => ({ name: "field" + nth, type })),
});
const PROTO = new ProtoSchema([
  `syntax = "proto3"; enum State { NEW = 0; PAID = 1; }
   message Order { sint64 id = 1; string note = 2; repeated float sizes = 3; State state = 4; map<string, Order> parts = 5;
     google.protobuf.Timestamp at = 6; google.protobuf.Any more = 7; google.protobuf.Struct free = 8; }`,
]);

const text = (letters: string): number[] => [...new TextEncoder().encode(letters)];
const field = (tag: number, ...parts: number[][]): number[] => [tag * 8 + 2, parts.flat().length, ...parts.flat()];
const AVRO_ORDER = [0x80, 1, 4, 1, 2, 2, 2, 2, 97, 0, 0, 0xc0, 0x3f, 0, 2, 6, ...text("né"), 0];
const PROTO_ORDER = [
  [8, 3, 32, 1],
  field(2, text("né\\u00e9")),
  field(3, [0, 0, 0xc0, 0x3f]),
  field(5, field(1, text("a")), field(2, [8, 1])),
  field(6, [8, 100, 16, 5]),
  field(7, field(1, text("x/Order")), field(2, [8, 1])),
  field(8, field(1, field(1, text("k")), field(2, field(3, text("v"))))),
].flat();

const TARGETS: [name: string, sound: number[], read: (input: Reader) => string][] = [
  ["Avro", [...AVRO_ORDER, 2, ...AVRO_ORDER, 0], (input) => readAvro(input, [AVRO])],
  ["Protobuf", [0, ...PROTO_ORDER], (input) => readProtobuf(input, PROTO, PROTO.messageAt(readMessagePlaces(input)))[0]],
  ["Protobuf without a schema", PROTO_ORDER, (input) => readProtobuf(input)[0]],
];

let state = SEED;
function below(bound: number): number {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((state / 2 ** 32) * bound);
}

function changed(sound: number[]): Uint8Array {
  const bytes = [...sound];
  for (let changes = 1 + below(3); changes > 0; changes--) {
    const at = below(bytes.length);
    if (below(4) > 0) bytes[at] = [bytes[at] ^ (1 << below(8)), below(256), 0][below(3)];
    else bytes.splice(at, below(8), ...sound.slice(below(sound.length)).slice(0, below(8)));
  }
  return Uint8Array.from(bytes);
}

/** Returns whether the reader has accepted the value. */
function check(read: (input: Reader) => string, input: Reader): boolean {
  let json;
  try {
    json = read(input);
  } catch (error) {
    if ((error as Error).name === "Error") return false;
    throw error;
  }
  const shown = layOut(json).map((token) => token.text).join("");
  if (!input.isCut && JSON.stringify(JSON.parse(json)) !== JSON.stringify(JSON.parse(shown))) throw new Error("the layout has changed " + json);
  return true;
}

for (const [name, sound, read] of TARGETS) {
  let accepted = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const bytes = changed(sound);
    try {
      if (check(read, new Reader(bytes, round % 16 === 0))) accepted++;
    } catch (cause) {
      throw new Error(`${name} fails in round ${round} of seed ${SEED}, at the value ${hexOf(bytes)}`, { cause });
    }
  }
  if (accepted < ROUNDS / 10) throw new Error(`${name} has accepted only ${accepted} of ${ROUNDS} values, so its sample is not sound`);
  console.log(`fuzz: ${name} has read ${accepted} of ${ROUNDS} changed values, and refused the others`);
}
