// The parts of packages without types that the pages use.
declare module "*.css";

declare module "protocol-buffers-schema" {
  export interface Field {
    name: string;
    type: string;
    tag: number;
    repeated: boolean;
    oneof: string | null;
    map: { from: string; to: string } | null;
  }
  export interface Scope {
    messages: Message[];
    enums: { name: string; values: Record<string, { value: number }> }[];
  }
  export interface Message extends Scope {
    name: string;
    fields: Field[];
  }
  export function parse(text: string): Scope & { package: string | null; syntax: number };
}
