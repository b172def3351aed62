using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

internal sealed class PutCommand : CtlCommand
{
    private readonly Flag<string> _lease = LeaseFlag();
    private readonly Flag<bool> _previous = Flag.Switch("prev-kv", "Print the previous value.");
    private readonly Flag<bool> _ignoreValue = Flag.Switch("ignore-value", "Keep the current value.");
    private readonly Flag<bool> _ignoreLease = Flag.Switch("ignore-lease", "Keep the current lease.");
    private readonly Flag<string> _comment = ChangesCommand.CommentFlag();

    public PutCommand()
        : base("put", "Stores a value under a key.", "[options] <key> [value]") =>
        Add(_lease, _previous, _ignoreValue, _ignoreLease, _comment);

    public override string Details => """
        Without a value, the value is read from standard input: cat FILE | kvctl put KEY.
        Put -- before a key or value that starts with a dash: kvctl put KEY -- -x.
        """;

    public static Flag<string> LeaseFlag() =>
        Flag.Text("lease", "ID of the lease to attach the key to, in hexadecimal.", "0");

    /// <exception cref="CtlException">The text is not the id of a lease.</exception>
    public static long ParseLease(string text) => CtlException.Parse(
        () => GoText.ParseLease(text), why => $"bad lease ID ({why}), expecting ID in Hex");

    /// <summary>Creates the request, also for a transaction.</summary>
    /// <param name="hasInput">Whether standard input may have the value.</param>
    /// <exception cref="CtlException">The arguments are invalid.</exception>
    public PutRequest Request(Invocation run, bool hasInput = true)
    {
        var words = run.Words;
        var ignoresValue = run.Get(_ignoreValue);
        Invocation.Require(words.Length > (hasInput || ignoresValue ? 0 : 1), "put command needs 1 argument and input from stdin or 2 arguments");
        Invocation.Require(!ignoresValue || words.Length == 1, "put command needs only 1 argument when 'ignore-value' is set");
        var lease = ParseLease(run.Get(_lease));
        var value = ByteString.Empty;
        if (!ignoresValue)
        {
            value = words.Length > 1 ? RawText.Encode(words[1]) : ReadValue(run);
        }

        if (SecretReferences.Contains(value) && !ProgramName.IsEtcdctl)
        {
            var refusal = SecretValues.ReferenceRefusal(KvText.Encode(words[0]));
            throw new CtlException(ExitCode.Error, KeyText.Printable(refusal));
        }

        return new PutRequest
        {
            Key = RawText.Encode(words[0]),
            Value = value,
            Lease = lease,
            PrevKv = run.Get(_previous),
            IgnoreValue = ignoresValue,
            IgnoreLease = run.Get(_ignoreLease),
        };
    }

    public override bool ReadsInput(Invocation run) => run.Words.Length == 1 && !run.Get(_ignoreValue);

    public override async Task RunAsync(Invocation run)
    {
        var request = Request(run);
        using var connection = await run.ConnectAsync();
        var response = await connection.WriteAsync(Rpc.Put, request, comment: run.Get(_comment));
        run.Print(KeyReplies.Of(response));
    }

    private static ByteString ReadValue(Invocation run)
    {
        using var input = StandardInput.OpenData(run.Global.RequestBytesMax(run.Parsed));
        var value = ByteString.FromStream(input);
        Invocation.Require(!value.IsEmpty, "put command needs 1 argument and input from stdin or 2 arguments");
        return value;
    }
}
