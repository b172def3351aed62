// The start and the bounds of one search.
namespace Kv.Core.Exhaustive

/// Something that happens at most once, at any point of a schedule.
type Chance =
    /// At one of these members. A crash and a stall include all their variants.
    | At of Members: int list * Action
    /// A message is delivered and also stays in flight.
    | Duplicate
    | Wait of Seconds: int

/// A step towards the first state of a search. During these steps, no disk or store lags.
type Preparation =
    | Do of Member: int * Action
    /// Delivers the messages that are in flight on one link.
    | Pass of From: int * To: int
    /// Delivers messages between these members until there are none. All others are lost.
    | Settle of Members: int list

/// What some schedule must reach. Bounds that are too narrow would otherwise pass unnoticed.
type Goal =
    | Election
    | Commit
    | ReplacedEntry
    | ServedRead
    | NewMembers
    | Promotion
    | RestoredSnapshot
    | SentLog
    | RenewedLease
    | ExpiredLease

type Scenario = {
    Name: string
    /// Members are numbered from 1: voters, learners, then those that start without any state. At most four.
    Voters: int
    Learners: int
    Newcomers: int
    PreVote: bool
    /// Applied entries leave the memory immediately, so a follower that lags needs a snapshot.
    TrimsLog: bool
    /// Such a follower gets the log on disk instead, as in a large store.
    SendsLog: bool
    Start: Preparation list
    Chances: Chance list
    /// Maximum messages in flight, at most 8. If there are more, every choice of lost ones is explored.
    InFlight: int
    /// Members at which writing or applying is a separate step, which may also never happen. The others
    /// finish that work within the step that causes it.
    SlowDisks: int list
    SlowStores: int list
    /// Members whose disk never responds. Time then passes only while nothing else is left to do, so that
    /// these disks cause every delay.
    HungDisks: int list
    Goals: Goal list
} with

    member this.Members = this.Voters + this.Learners + this.Newcomers
