using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Raft;

namespace Fuzz.Parsers;

/// <summary>Commands in log entries. Every member must have the same result for any content, unless the command is unknown.</summary>
internal sealed class CommandTarget() : Target("command")
{
    public override int QuickInputs => 400;

    public override IEnumerable<string> Words => ["/", "root", "\0", "a", "key/1", "leased", "/dir/one", "reader", "alice"];

    public override IEnumerable<byte[]> Corpus()
    {
        foreach (var command in SampleCommands.OfEveryKind(Samples.MemberId).Concat(Enumerable.Range(0, 10).Select(SampleCommands.Write)))
        {
            yield return CommandCodec.Encode(9, command);
            yield return CommandCodec.Encode(9, command, Caller.Node);
            yield return CommandCodec.Encode(9, command, Caller.User("alice", 9));
        }
    }

    public override Answer Run(byte[] input)
    {
        var isCommand = CommandCodec.TryDecode(input, out var requestId, out var command, out var caller);
        if (!isCommand && !CommandCodec.IsSkipped(input))
        {
            return Answer.Refused("unknown");
        }

        var shape = Apply(Samples.Full, input) + Apply(Samples.Open, input);
        if (!isCommand)
        {
            return Answer.Refused("malformed");
        }

        var encoded = CommandCodec.Encode(requestId, command, caller);
        OracleException.Require(
            CommandCodec.TryDecode(encoded, out var again, out var other, out var who), "an encoded command cannot be decoded");
        OracleException.Require(
            again == requestId && encoded.AsSpan().SequenceEqual(CommandCodec.Encode(again, other, who)), "encoding it again has a different result");
        return Answer.Accepted($"{command.Tag} {shape}");
    }

    /// <summary>Applies the input as an entry. A refused entry must change nothing.</summary>
    private static string Apply(StoreState before, byte[] input)
    {
        var outcomes = new List<Outcome>();
        var after = StoreMachine.Apply(before, [Samples.EntryAfter(before, EntryKind.Normal, input)], outcomes);
        var hash = after.StateHash();
        if (outcomes is [{ Error: not StoreError.None }])
        {
            OracleException.Require(hash == before.StateHash(), $"the state changed although the entry was refused with {outcomes[0].Error}");
        }

        OracleException.Require(
            hash == StoreMachine.Apply(before, [Samples.EntryAfter(before, EntryKind.Normal, input)], []).StateHash(),
            "applying it again has a different result");
        SnapshotTarget.RequireSound(after);
        return outcomes.Count == 0 ? "none" : $"{outcomes[0].Error}";
    }
}
