// One action of one member in progress. Like the Raft loop, it steps the reducer and queues the effects.
namespace Kv.Core.Exhaustive

open System
open Kv.Core
open Kv.Core.Apply
open Kv.Core.Raft
open Kv.Core.Rules
open Kv.Core.Exhaustive

/// `trace` receives the lines of a schedule.
[<Sealed>]
type Turn(scenario: Scenario, history: History, start: Member, trace: (string -> unit) option) =
    let mutable self = start
    let id = start.Raft.Value.Node.Options.Id

    member _.Id = id
    member _.Scenario = scenario
    member _.NowMs = history.NowMs
    member _.Visible = history.Visible
    member _.Raft = self.Raft.Value
    member _.Self = self
    member _.Set(next: Member) = self <- next
    member val Sent = ResizeArray<Packet>()
    member val Facts = ResizeArray<Fact>()
    member val Counts = ResizeArray<Count>()
    member val Goals = ResizeArray<Goal>()

    member _.Note(text: string) =
        trace |> Option.iter (fun print -> print $"member {id}: {text}")

    member this.Post(target: NodeId, content: Content) =
        this.Sent.Add {
            From = Machine.ofId id
            To = Machine.ofId target
            Content = content
        }

    member this.Send(message: Message) =
        Invariants.checkSent self message
        this.Post(message.To, Content.Message(Keyed.message message))

    member this.SendSnapshot(peer: NodeId, term: Term) =
        let message =
            Message(id, peer, term, MessageBody.InstallSnapshot self.Store.Mark.Value)

        this.Post(peer, Content.Snapshot(Keyed.message message, self.Store))

        self <- {
            self with
                Sending = self.Sending @ [ peer, self.Store.Index ]
        }

    member private this.Persist(batch: PersistBatch, received: Store option) =
        let entries = [ for entry in batch.Entries -> Keyed.entry entry ]

        for entry in entries do
            this.Facts.Add(Fact.Appended(entry, this.Raft.TermAt(entry.Value.Index - 1UL<index>)))

        let queued = {
            Records = [
                if batch.HardState.IsSome then
                    Record.Hard batch.HardState.Value
                if not (isNull batch.Snapshot) then
                    Record.Snapshot received.Value
                yield! List.map Record.Entry entries
            ]
            MustSync = batch.MustSync
            Messages = [ for message in batch.Messages -> Keyed.message message ]
        }

        self <- {
            self with
                ToWrite = self.ToWrite @ [ queued ]
        }

        if self.Authority.Term <> 0UL<term> then
            self <- {
                self with
                    LastLeaseChange = LeaseAuthority.LastChange(self.LastLeaseChange, batch.Entries)
            }

    member private this.Execute(effect: Effect, received: Store option) =
        match effect with
        | Effect.Persist batch -> this.Persist(batch, received)
        | Effect.Send message -> this.Send message
        | Effect.Apply entries ->
            self <- {
                self with
                    ToApply =
                        self.ToApply @ [ for entry in entries -> Choice1Of2(Keyed.entry entry) ]
            }
        | Effect.RestoreSnapshot _ ->
            self <- {
                self with
                    ToApply = self.ToApply @ [ Choice2Of2 received.Value ]
            }
        | Effect.ReleaseRead(context, index) ->
            self <- {
                self with
                    Round = self.Round.Confirm(context, index)
            }
        | Effect.RefuseRead(context, _) ->
            self <- {
                self with
                    Round = self.Round.Refuse context
            }
        | Effect.SendSnapshot(peer, term) when scenario.SendsLog ->
            self <- {
                self with
                    CatchUps = CatchUp.Begin(peer, term) :: self.CatchUps
            }
        | Effect.SendSnapshot(peer, term) -> this.SendSnapshot(peer, term)
        | Effect.LeadershipChanged(role, term, _) ->
            let authority = self.Authority.LeadershipChanged(role, term)
            let countdown = if authority.IsTiming then self.Countdown else None

            self <- {
                self with
                    Authority = authority
                    Countdown = countdown
            }
        | Effect.ConfigurationChanged _
        | Effect.RefuseProposals _
        | Effect.RefuseConfiguration _ -> ()

    /// `received` is the state of the snapshot that the input announces.
    member this.Step(input: Input, ?received: Store) : unit =
        if trace.IsSome then
            this.Note(Describe.Input input)

        let before, output = this.Raft, StepOutput()
        let after = RaftMachine.Step(before, input, output)

        for print in Option.toList trace do
            Describe.Effects output |> Array.iter (fun effect -> print ("    " + effect))

        self <- { self with Raft = Keyed.state after }
        Invariants.checkStep before input after
        this.Facts.AddRange(Invariants.factsOf before after)
        Invariants.countOf before after |> Option.iter this.Counts.Add

        for effect in output.Effects do
            this.Execute(effect, received)

    member this.Propose(command: Command) =
        this.Step(Input.Proposed [| ReadOnlyMemory(CommandCodec.Encode(0UL, command)) |])
