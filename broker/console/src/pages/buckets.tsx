// All buckets, and the objects of one.
import { ago, count, duration, number, size, visible, word } from "../format";
import { Digest, StillLoading } from "../parts/listing";
import { Badge, Empty, Page, Tile } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Bucket, List, Objects } from "../types";

const NEARLY_FULL = 0.9;
const IMAGE_BUCKET = "oci";

const shareOf = ({ used_bytes, max_bytes }: Bucket): number | null => (used_bytes === null || max_bytes === null ? null : used_bytes / max_bytes);
const lifetimeOf = ({ ttl_ms, max_bytes }: Bucket): string => (max_bytes === null ? "?" : ttl_ms === null ? "no limit" : duration(ttl_ms));

function Fullness({ share }: { share: number | null }) {
  if (share === null) return <>?</>;
  return <>{share >= NEARLY_FULL && <Badge kind="warning">{share >= 1 ? "full" : "nearly full"}</Badge>} {number(Math.floor(100 * share))} %</>;
}

export function BucketsPage() {
  const { data: buckets, error } = usePoll<List<Bucket>>("buckets", listParameters());
  return (
    <Page title="Buckets" command="sluice bucket list" error={error} actions={<Filter label="Filter by name" />}>
      {buckets && (
        <>
          {buckets.total === 0 && (parameter("find") ? <Empty>No bucket has such a name.</Empty> : <Empty command="sluice object put scans/17.pdf scan.pdf --create">There are no buckets that you may see. A bucket keeps files of any size.</Empty>)}
          {buckets.total > 0 && (
            <Table label="Buckets" rows={buckets.items} keyOf={(bucket) => bucket.name} columns={[
              { name: "Bucket", cell: ({ name }) => <><a href={href("bucket", { name })}>{name}</a> {name === IMAGE_BUCKET && <Badge kind="note">images</Badge>}</> },
              { name: "Used", figure: true, cell: (bucket) => size(bucket.used_bytes) },
              { name: "Maximum", figure: true, cell: (bucket) => size(bucket.max_bytes) },
              { name: "Share", figure: true, cell: (bucket) => <Fullness share={shareOf(bucket)} /> },
              { name: "Lifetime", figure: true, cell: lifetimeOf },
              { name: "Last change", figure: true, cell: (bucket) => ago(bucket.changed_ms) },
            ]} />
          )}
          <Pager total={buckets.total} />
        </>
      )}
    </Page>
  );
}

function Tiles({ listing: { bucket, complete, objects, object_bytes, uploads, upload_bytes } }: { listing: Objects }) {
  const rest = bucket.used_bytes === null || !complete ? null : Math.max(bucket.used_bytes - object_bytes - upload_bytes, 0);
  return (
    <div class="tiles">
      <Tile label="Objects" note={size(object_bytes) + (uploads > 0 ? `, and ${count(uploads, "open upload")}` : "")}>{number(objects)}</Tile>
      <Tile label="Used" note={"of " + size(bucket.max_bytes)}>{size(bucket.used_bytes)}</Tile>
      <Tile label="Garbage and overhead">{size(rest)}</Tile>
      <Tile label="Lifetime of new objects">{lifetimeOf(bucket)}</Tile>
    </div>
  );
}

export function BucketPage() {
  const name = parameter("name") ?? "";
  const { data: listing, error } = usePoll<Objects>("objects", { ...listParameters(), bucket: name });
  const actions = <><Filter label="Filter by name" />{name === IMAGE_BUCKET && <a class="button" href={href("images")}>Show the images</a>}</>;
  return (
    <Page title={"Bucket " + name} command={"sluice object list " + word(name)} error={error} actions={actions}>
      {listing && (
        <>
          {!listing.complete && <StillLoading />}
          <Tiles listing={listing} />
          {listing.total === 0 && (parameter("find") ? <Empty>No object has such a name or digest.</Empty> : <Empty command={name === IMAGE_BUCKET ? undefined : `sluice object put ${name}/NAME FILE`}>The bucket has no objects.</Empty>)}
          {listing.total > 0 && (
            <Table label="Objects" rows={listing.items} keyOf={(object) => object.name} columns={[
              { name: "Object", cell: (object) => visible(object.name) },
              { name: "Digest", cell: (object) => <Digest digest={object.digest} /> },
              { name: "Size", figure: true, cell: (object) => size(object.size) },
              { name: "Stored", figure: true, cell: (object) => ago(object.stored_ms) },
              { name: "Expires", figure: true, cell: ({ expires_ms }) => (expires_ms === null ? "-" : "in " + duration(expires_ms - Date.now())) },
            ]} />
          )}
          <Pager total={listing.total} />
        </>
      )}
    </Page>
  );
}
