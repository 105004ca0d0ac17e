// The tags of all repositories, or of one. Those that run come first.
import { ago, count, number, size, visible, word } from "../format";
import { Digest, StillLoading } from "../parts/listing";
import { Empty, Page, Tile } from "../parts/page";
import { Filter, Pager, Table, listParameters } from "../parts/table";
import { usePoll } from "../poll";
import { href, parameter } from "../route";
import type { Image, Images } from "../types";

function Running({ image: { repository, running } }: { image: Image }) {
  return <a href={href("service", { name: repository.split("/").pop() })}>{count(running, "instance")}</a>;
}

function Nothing({ repository }: { repository?: string }) {
  if (parameter("find")) return <Empty>No image has such a name or digest.</Empty>;
  if (repository) return <Empty>This repository has no tags.</Empty>;
  return <Empty command="sluice-gateway --registry 127.0.0.1:5000">There are no images. Start a registry, and push to it.</Empty>;
}

export function ImagesPage() {
  const repository = parameter("repository");
  const { data: images, error } = usePoll<Images>("images", { ...listParameters(), repository });
  const actions = <><Filter label="Filter by name" />{images && images.tags > 0 && <a class="button" href={href("bucket", { name: "oci" })}>Show the bucket</a>}</>;
  return (
    <Page title={repository ? "Images of " + repository : "Images"} command={"sluice image list" + (repository ? " " + word(repository) : "")} error={error} actions={actions}>
      {images && (
        <>
          {!images.complete && <StillLoading />}
          {images.tags > 0 && (
            <div class="tiles">
              {!repository && <Tile label="Repositories">{number(images.repositories)}</Tile>}
              <Tile label="Tags">{number(images.tags)}</Tile>
              <Tile label="Tags that run" note={images.instances_complete ? undefined : "in the services that you may see"}>{number(images.running_tags)}</Tile>
            </div>
          )}
          {images.total === 0 && <Nothing repository={repository} />}
          {images.total > 0 && (
            <>
              <Table label="Images" rows={images.items} keyOf={(image) => `${image.repository}:${image.tag}`} columns={[
                { name: "Repository", cell: (image) => <a href={href("images", { repository: image.repository })}>{visible(image.repository)}</a> },
                { name: "Tag", cell: (image) => visible(image.tag) },
                { name: "Running", cell: (image) => (image.running > 0 ? <Running image={image} /> : images.instances_complete ? "-" : "?") },
                { name: "Digest", cell: (image) => <Digest digest={image.digest} /> },
                { name: "Size", figure: true, cell: (image) => size(image.size) },
                { name: "Pushed", figure: true, cell: (image) => ago(image.pushed_ms) },
                { name: "By", cell: (image) => visible(image.by || "-") },
              ]} />
              <p class="quiet">A tag runs if it is the version of a registered instance. The service needs the repository's last name, such as orders for shop/orders.</p>
            </>
          )}
          <Pager total={images.total} />
        </>
      )}
    </Page>
  );
}
