// The responses of the node. Keys and values are in Base64. In etcd's API, 64-bit numbers are strings, and a field
// with its default value is missing.

export type KeyRange = { key: string; range_end?: string };
export type Header = { header: { revision: string } };
export type Kv = { key: string; value?: string; mod_revision: string; version?: string; lease?: string };
export type Permission = { permType?: 'READ' | 'WRITE' | 'READWRITE'; key?: string; range_end?: string };
export type Lease = { ID: string; TTL?: string; grantedTTL?: string; keys?: string[] };
export type Author = { user?: string; principal?: string; comment?: string };

export type Settings = {
  mayWrite: boolean;
  hasUsers: boolean;
  name: string;
  color: string;
  outage: 'quorum' | 'leader' | 'stall' | null;
  hasAuthority: boolean;
  hasKerberos: boolean;
};

export type Voters = { count: number; quorum: number; working: number; spare: number };
export type StoryLine = { time: number; term: number; text: string; cause?: string };
export type Figures = {
  version: string;
  role: string;
  leaderPriority: number;
  startedAt: number;
  memory: number;
  diskFree: number;
  diskSize: number;
  lags: Record<string, number | undefined>;
  problems?: { kind: string; reason: string; detail?: string }[];
  warnings?: string[];
  story?: StoryLine[];
  rows?: number[][];
};
export type Member = {
  id: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
  isConnected: boolean;
  isJoining: boolean;
  isReporting: boolean;
  isResponsive: boolean;
  etcdRelease: string | null;
  figures: Figures | null;
};
export type ClusterView = {
  self: string;
  cluster: string;
  time: number;
  leader: string | null;
  outage: Settings['outage'];
  leaderSince: number;
  revision: number;
  keys: number;
  bytes: number;
  quota: number;
  spaceAdvice: string;
  alarms: { member: string; kind: string }[];
  members: Member[];
  backup: { age: number | null; isLate: boolean; problem: string } | null;
  hasUsers: boolean;
  authRevision: string;
  health: string;
  voters: Voters;
  votersAfterAdding: Voters;
  votersAfterRemoving: Record<string, Voters | undefined>;
};
export type ListedMember = { ID: string; name?: string; peerURLs: string[]; isLearner?: boolean };
export type MemberChange = { member: ListedMember; members: ListedMember[] };

export type RowFacts = { size: number; modRevision: number; lease?: string; isSecret?: boolean };
export type FolderPage = {
  revision: number;
  compactRevision: number;
  items: ({ folder: string; count?: number } | { key: string; row: RowFacts })[];
  next?: string;
};
export type ChangedKey = { key: string; before?: RowFacts; after?: RowFacts };
export type WrittenKey = ChangedKey & { revision: number };
export type ListedChange = Required<Author> & Record<'revision' | 'first' | 'time' | 'undoes' | 'count', number>;
export type ChangeKeys = { change?: ListedChange; keys: WrittenKey[]; next?: object };
export type LoggedChange = Author & { time?: string; events?: { type?: string; kv: Kv; prev_kv?: Kv }[] };

/** ChangeOrder on the node describes the other fields. */
export type Order = { action: string; [field: string]: unknown };
export type PlannedKey = {
  key: string;
  modRevision: number;
  isDeleted: boolean;
  lease: string;
  value: string | null;
  sourceRevision: number;
  isSecret: boolean;
};
export type Preview = {
  revision: number;
  keys: PlannedKey[];
  added: number;
  changed: number;
  deleted: number;
  skipped: number;
  ownKeys: number;
  secretsLeftOut: number;
  isLarge: boolean;
  overwritten: string[];
  madePermanent: string[];
  madePermanentCount: number;
  surprise: string | null;
  reverted: { newest: ListedChange[]; authors: ListedChange[]; count: number; isWhole: boolean } | null;
};
export type ExportPage = {
  revision: number;
  keys: { key: string; isSecret: boolean }[];
  leftOut: number;
  next: string | null;
  text: { header: string; lines: string; footer: string; saved: number } | null;
};

export type QueueEntry = { key: string; row: RowFacts; createRevision: number; age: number; isAgeExact: boolean };
export type Blocker = QueueEntry & { nestedName?: string };
export type Contender = QueueEntry & {
  name: string;
  value: string;
  isHolder: boolean;
  client?: Partial<Record<'user' | 'machine' | 'process' | 'owner' | 'reason', string>>;
};
export type QueueFacts = {
  name: string;
  isElection: boolean;
  maxHolders: number;
  blockers: Blocker[];
  hasMoreBlockers: boolean;
};

export type Run = { occurrence: string; outcome: string; attempt: number } & Partial<
  Record<'machine' | 'start' | 'end' | 'error', string>
>;
export type Task = { name: string; state: string; detail: string; timeline: { at: number; outcome: string }[] } & {
  runs?: Run[];
} & Partial<Record<'schedule' | 'timeZone' | 'lastRun' | 'machine' | 'next', string>>;

export type SecretInfo = { created?: string; author?: Author; rotate_by?: string; readers?: Author[]; doubt?: string };
export type AccessEntry = Permission & { user: string; role: string } & Partial<
    Record<'reads' | 'writes' | 'is_partial' | 'excludes_secrets', boolean>
  >;

export type StreamMessages = {
  '/v3/watch': { canceled?: boolean; cancel_reason?: string; compact_revision?: string; events?: { kv: Kv }[] };
  '/v3/maintenance/snapshot': { blob?: string; remaining_bytes?: string };
};

/** The response to each path. A path that is missing here returns nothing that the console uses. */
export type ResponseOf<Path> = Path extends keyof Responses ? Responses[Path] : unknown;

type Responses = {
  '/console/api/settings': Settings;
  '/console/api/cluster': ClusterView;
  '/console/api/folder': FolderPage;
  '/console/api/search': FolderPage;
  '/console/api/times': (number | null)[];
  '/console/api/changes': { changes: ChangedKey[]; next?: number; nextChange: number };
  '/console/api/history': { revision: number; compactRevision: number; changes: ListedChange[]; next: number };
  '/console/api/change': ChangeKeys;
  '/console/api/preview': Preview;
  '/console/api/apply': { conflict: string | null; isCertain: boolean };
  '/console/api/export': ExportPage;
  '/console/api/keyfile': { folder: string | null; rows: { key: string }[] };
  '/console/api/yaml': { line: number; problem: string | null };
  '/console/api/leases': { leases: string[]; isWhole: boolean };
  '/console/api/queues': { queues: QueueFacts[]; contenders: Contender[]; isWhole: boolean };
  '/console/api/tasks': { tasks: Task[]; count: number; unhealthy: number; isWhole: boolean };
  '/kv/kerberos': { token: string; user: string; principal: string };
  '/kv/revision': { revision: string };
  '/v3/auth/authenticate': { token: string };
  '/v3/auth/status': { authRevision?: string };
  '/v3/auth/user/list': { users?: string[] };
  '/v3/auth/user/get': { roles?: string[] };
  '/v3/auth/role/list': { roles?: string[] };
  '/v3/auth/role/get': { perm?: Permission[]; options?: string[] };
  '/v3/changes/list': Header & { changes?: LoggedChange[]; compact_revision?: string; page_token?: string };
  '/v3/cluster/member/add': MemberChange;
  '/v3/kv/range': Header & { kvs?: Kv[] };
  '/v3/kv/txn': { succeeded?: boolean };
  '/v3/lease/grant': Lease;
  '/v3/lease/keepalive': { result?: Lease };
  '/v3/lease/leases': { leases?: Lease[] };
  '/v3/lease/timetolive': Lease;
  '/v3/maintenance/status': Header & { dbSize?: string };
  '/v3/secrets/clear': { destroyed?: string };
  '/v3/secrets/list': { secrets?: SecretInfo[] };
  '/v3/secrets/read': { secrets: { reference?: string; value?: string; is_lost?: boolean }[] };
  '/v3/security/access': { entries?: AccessEntry[] };
};
