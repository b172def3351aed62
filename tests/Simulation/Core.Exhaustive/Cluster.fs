// A cluster that follows one schedule, without merging of states.
namespace Kv.Core.Exhaustive

type Cluster = {
    Nodes: Map<int, Member>
    Packets: Packet list
    Past: History
}

[<RequireQualifiedAccess>]
module Cluster =
    let act (scenario: Scenario) (id: int) (action: Action) (cluster: Cluster) : Cluster =
        let turn = Turn(scenario, cluster.Past, cluster.Nodes[id], None)
        Host.run turn action

        {
            Nodes = cluster.Nodes.Add(id, turn.Self)
            Packets = cluster.Packets @ List.ofSeq turn.Sent
            Past = Seq.fold History.add cluster.Past turn.Facts
        }

    let rec private deliver scenario (passes: Packet -> bool) (cluster: Cluster) =
        match List.partition passes cluster.Packets with
        | [], _ -> cluster
        | first :: later, others ->
            {
                cluster with
                    Packets = others @ later
            }
            |> act scenario first.To (Receive first)
            |> deliver scenario passes

    let private follow scenario (cluster: Cluster) (step: Preparation) =
        match step with
        | Do(id, action) -> act scenario id action cluster
        | Pass(from, target) ->
            deliver scenario (fun packet -> packet.From = from && packet.To = target) cluster
        | Settle ids ->
            let passes (packet: Packet) =
                List.contains packet.From ids && List.contains packet.To ids

            {
                deliver scenario passes cluster with
                    Packets = []
            }

    /// The first state of a search.
    let prepare (scenario: Scenario) : Cluster =
        let prompt = {
            scenario with
                SlowDisks = []
                SlowStores = []
                HungDisks = []
        }

        let nodes = Map [ for id in 1 .. scenario.Members -> id, Host.create scenario id ]

        List.fold
            (follow prompt)
            {
                Nodes = nodes
                Packets = []
                Past = History.empty
            }
            scenario.Start
