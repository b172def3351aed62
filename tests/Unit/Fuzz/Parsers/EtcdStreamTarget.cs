using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Peers.Etcd;

namespace Fuzz.Parsers;

/// <summary>Both kinds of streams from an etcd member, and their messages.</summary>
internal sealed class EtcdStreamTarget() : Target("etcd-stream")
{
    private const int FrameBytesMax = 8_192;

    public override int QuickInputs => 2_000;

    public override IEnumerable<byte[]> Corpus()
    {
        foreach (var kind in Enum.GetValues<EtcdStreamKind>())
        {
            var frames = new EtcdFrameWriter(kind);
            frames.AddKeepAlive();
            foreach (var message in PeerMessageTarget.Messages().Where(message => !message.Body.IsAppend && !message.Body.IsPropose))
            {
                if (EtcdMessages.ToEtcd(message) is { } translated)
                {
                    frames.Add(translated);
                }
            }

            frames.Add(EtcdMessages.ToEtcd(new Message(2, 1, 3, MessageBody.NewAppend(7, 2, [new Entry(8, 2, EntryKind.Normal, default)], 6)))!);
            yield return [(byte)kind, .. frames.Written.Span];
        }

        // A short append frame with one entry and the commit index.
        yield return [0, 1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0x18, 9, 0, 0, 0, 0, 0, 0, 0, 7];
    }

    public override Answer Run(byte[] input)
    {
        if (input.Length == 0)
        {
            return Answer.Refused("empty");
        }

        var reader = new EtcdFrameReader(new MemoryStream(input[1..]), (EtcdStreamKind)(input[0] % 2), 2, 1, FrameBytesMax);
        var messages = 0;
        try
        {
            while (true)
            {
                if (reader.ReadAsync(default).AsTask().GetAwaiter().GetResult() is { } wire
                    && EtcdMessages.FromEtcd(wire) is { } message)
                {
                    messages++;
                    OracleException.Require(message.Body is not null, "a message without a body");
                }
            }
        }
        catch (Exception problem) when (problem is InvalidDataException or EndOfStreamException)
        {
            return problem is EndOfStreamException ? Answer.Accepted($"{messages}") : Answer.Refused(problem.Message);
        }
    }
}

/// <summary>The list of members in a snapshot from etcd.</summary>
internal sealed class EtcdMemberTreeTarget() : Target("etcd-members")
{
    public override int QuickInputs => 2_000;

    public override IEnumerable<string> Words => ["raftAttributes", "attributes", "removed_members", "Children", "Value", "null"];

    public override IEnumerable<byte[]> Corpus()
    {
        yield return EtcdMemberTree.Write(Samples.Empty);
        yield return EtcdMemberTree.Write(StoreState.Create(1, []));
    }

    public override Answer Run(byte[] input)
    {
        try
        {
            var tree = EtcdMemberTree.Read(input);
            OracleException.Require(tree.Members.All(member => member.PeerUrls is not null), "a member without a list of URLs");
            return Answer.Accepted($"{tree.Members.Count}");
        }
        catch (InvalidDataException problem)
        {
            return Answer.Refused(problem.Message);
        }
    }
}
