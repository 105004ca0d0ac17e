// Tables, which become cards on a narrow screen, and the controls of long lists.
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { number, visible } from "../format";
import { type Parameters, hrefWith, parameter, replaceRoute } from "../route";

const PAGE_ROWS = 50;

export interface Column<Row> {
  name: string;
  cell: (row: Row) => ComponentChildren;
  /** Figures stand at the right, and are not broken. */
  figure?: boolean;
  /** The value of the parameter `sort` that orders by this column. */
  sort?: string;
}

interface TableProps<Row> {
  label: string;
  columns: Column<Row>[];
  rows: Row[];
  keyOf?: (row: Row) => string;
  sorted?: string;
  /** A button or a Menu at the end of each row. */
  action?: (row: Row) => ComponentChildren;
  /** Further rows appear with a click. */
  most?: number;
}

export function Table<Row>({ label, columns, rows, keyOf, sorted, action, most = 100 }: TableProps<Row>) {
  const [more, setMore] = useState(0);
  const rest = rows.length - most - more;
  return (
    <>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ name, figure, sort }) => (
              <th scope="col" class={(figure ? "figure" : "") + (sort ? " sorts" : "")} aria-sort={sort && sort === sorted ? (sort === "name" ? "ascending" : "descending") : undefined}>
                {sort ? <a href={hrefWith({ sort, offset: null })}>{name}</a> : name}
              </th>
            ))}
            {action && <th scope="col"><span class="spoken">Actions</span></th>}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, most + more).map((row, nth) => (
            <tr key={keyOf?.(row) ?? nth}>
              {columns.map(({ name, figure, cell }) => <td data-label={name} class={figure ? "figure" : undefined}><div>{cell(row)}</div></td>)}
              {action && <td class="action">{action(row)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      {rest > 0 && <p><button onClick={() => setMore(more + 5 * most)}>Show more ({number(rest)} left)</button></p>}
    </>
  );
}

/** The name of a key or a topic. A long one breaks between its words. */
export const WholeName = ({ name }: { name: string }) => <span class="whole-name">{visible(name, 300).match(/[^/.,_]+[/.,_]*|[/.,_]+/g)?.map((part) => <>{part}<wbr /></>)}</span>;

/** The parameters of a list, from the address. */
export const listParameters = (): Parameters => ({ find: parameter("find"), offset: parameter("offset") });

export function Filter({ label }: { label: string }) {
  const narrow = (find: string) => replaceRoute(hrefWith({ find: find || null, offset: null }));
  return <input type="search" aria-label={label} placeholder={label} value={parameter("find") ?? ""} onInput={(event) => narrow(event.currentTarget.value)} />;
}

export function Pager({ total }: { total: number }) {
  const offset = Number(parameter("offset") ?? 0);
  if (total <= PAGE_ROWS && offset === 0) return null;
  return (
    <p class="actions">
      {offset > 0 && <a class="button" href={hrefWith({ offset: Math.max(offset - PAGE_ROWS, 0) || null })}>Previous</a>}
      <span class="quiet">{number(Math.min(offset + 1, total))} to {number(Math.min(offset + PAGE_ROWS, total))} of {number(total)}</span>
      {offset + PAGE_ROWS < total && <a class="button" href={hrefWith({ offset: offset + PAGE_ROWS })}>Next</a>}
    </p>
  );
}
