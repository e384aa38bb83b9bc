export const virtualShards = 1024;

export interface Group {
  name: string;
  primary: string;
  shards: number;
  ranges: string;
  isDecommissioned?: boolean;
}

export interface Move {
  from: string;
  to: string;
  shards: number;
  ranges: string;
  phase: string;
  bytes: number;
  error?: string;
}

/** False if the only shard group owns everything. */
export const isSharded = (groups: Group[]) => groups.some((group) => group.shards < virtualShards);

/** False once the owner has changed or the move has failed; only its cleanup is left then. */
export const isPending = (move: Move) => move.phase !== "committed" && move.phase !== "aborted";

/** Parses a list of virtual shards, such as 0-127,300. */
export const parseRanges = (ranges: string) =>
  [...ranges.matchAll(/(\d+)(?:-(\d+))?/g)].map(([, first, last = first]) => ({ first: Number(first), count: Number(last) - Number(first) + 1 }));
