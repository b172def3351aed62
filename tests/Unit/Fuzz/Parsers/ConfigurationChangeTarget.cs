using Kv.Core.Apply;
using Kv.Core.Raft;

namespace Fuzz.Parsers;

/// <summary>Membership changes in log entries.</summary>
internal sealed class ConfigurationChangeTarget() : Target("configuration-change")
{
    public override int QuickInputs => 500;

    public override IEnumerable<byte[]> Corpus()
    {
        var add = CommandCodec.Encode(1, Command.NewMemberAdd(new Member(5, "", ["http://127.0.0.1:9"], [], true)));
        yield return Encode(ConfigurationOperation.AddLearner, 5, add);
        yield return Encode(ConfigurationOperation.AddVoter, 5, []);
        yield return Encode(ConfigurationOperation.Remove, Samples.MemberId, []);
        yield return Encode(ConfigurationOperation.Update, Samples.MemberId, []);
    }

    public override Answer Run(byte[] input)
    {
        var state = Samples.Open;
        try
        {
            SnapshotTarget.RequireSound(StoreMachine.Apply(state, [Samples.EntryAfter(state, EntryKind.Configuration, input)], []));
        }
        catch (UnknownCommandException)
        {
            return Answer.Refused("unknown");
        }

        OracleException.Require(ConfigurationCodec.TryDecode(input, out var change), "a malformed change was skipped");
        OracleException.Require(input.AsSpan().SequenceEqual(ConfigurationCodec.Encode(change)), "a change has two different encodings");
        return Answer.Accepted($"{change.Operation} {change.Context.Length > 0}");
    }

    private static byte[] Encode(ConfigurationOperation operation, ulong node, byte[] context) =>
        ConfigurationCodec.Encode(new ConfigurationChange(operation, node, context));
}
