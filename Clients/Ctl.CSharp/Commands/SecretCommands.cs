using Kv.Common.Options;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Output;
using NewSecret = Kv.Client.Core.Messages.NewSecret;

namespace Kv.Ctl.Commands;

/// <summary>A command that takes exactly one key.</summary>
internal abstract class SecretCommand(string name, string help, string usage) : CtlCommand(name, help, usage)
{
    public override IReadOnlyList<OutputFormat> Missing =>
        [OutputFormat.Table, OutputFormat.Json, OutputFormat.Fields, OutputFormat.Protobuf];

    /// <exception cref="CtlException">There is not exactly one key.</exception>
    protected string KeyOf(Invocation run)
    {
        Invocation.Require(run.Words.Length == 1, $"secret {Name} takes one key");
        Invocation.Require(run.Words[0].Length > 0, "the key is empty: check that its variable is set");
        return run.Words[0];
    }

    protected static SecretClient SecretsOf(Connection connection) =>
        new(connection.Core, CancellationToken.None);
}

internal sealed class SecretPutCommand : SecretCommand
{
    private readonly Flag<bool> _bytes = Flag.Switch("bytes", "Store exactly the input, as bytes.");
    private readonly Flag<string> _lease = PutCommand.LeaseFlag();
    private readonly Flag<string> _comment = ChangesCommand.CommentFlag();

    private readonly Flag<string> _rotateBy =
        Flag.NonEmptyText("rotate-by", "When to rotate the secret: a date, or days such as 90d.");

    private readonly Flag<string> _files = Flag.Repeated(
        "file", "A key and its file, as KEY=PATH. Repeat it to store several secrets in one revision.");

    public SecretPutCommand()
        : base("put", "Stores a secret from standard input, a prompt or a file.", "[options] [key]") =>
        Add(_bytes, _lease, _comment, _rotateBy, _files);

    public override IReadOnlyList<OutputFormat> Missing => [OutputFormat.Table];

    public override string Details => """
        A single line of text is stored without its line break. Several lines are stored unchanged, and so
        is input that is not text: kvctl secret put KEY < FILE. The same holds for --file.
        """;

    public override bool ReadsInput(Invocation run) => !_files.IsGiven(run.Parsed);

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(
            run.Words.Length < 2,
            "secret put takes only a key, because other users can see arguments: pass the secret on standard "
            + "input, or type it at the prompt");
        var lease = PutCommand.ParseLease(run.Get(_lease));
        var rotateBy = run.Get(_rotateBy) is { Length: > 0 } date ? ParseDate(date) : 0;
        var secrets = ReadSecrets(run);
        Array.ForEach(secrets, secret => secret.RotateBy = rotateBy);
        using var connection = await run.ConnectAsync();
        var references = await SecretsOf(connection).StoreAsync(secrets);
        var puts = secrets.Zip(references, (secret, reference) =>
            new PutRequest { Key = secret.Key.ToWire(), Value = reference.ToWire(), Lease = lease });
        var comment = run.Get(_comment);
        if (secrets.Length == 1)
        {
            run.Print(KeyReplies.Of(await connection.WriteAsync(Rpc.Put, puts.Single(), comment: comment)));
            return;
        }

        var together =
            new TxnRequest { Success = { puts.Select(put => new RequestOp { RequestPut = put }) } };
        var response = await connection.WriteAsync(Rpc.Txn, together, comment: comment);
        run.Print(KeyReplies.Of(new PutResponse { Header = response.Header }));
    }

    private NewSecret[] ReadSecrets(Invocation run)
    {
        if (!_files.IsGiven(run.Parsed))
        {
            return [SecretInput.Read(KeyOf(run), run.Get(_bytes))];
        }

        Invocation.Require(run.Words.Length == 0, "with --file, write each key before its path, as KEY=PATH");
        var secrets = Array.ConvertAll(
            _files.GetAll(run.Parsed), pair => SecretInput.ReadFile(pair, run.Get(_bytes)));
        var twice =
            secrets.GroupBy(secret => KvText.Decode(secret.Key)).FirstOrDefault(same => same.Count() > 1);
        Invocation.Require(twice is null, KeyText.Printable($"--file names the key {twice?.Key} twice"));
        return secrets;
    }

    /// <summary>Returns milliseconds since 1970.</summary>
    private static long ParseDate(string text)
    {
        if (text is [.. var number, 'd'] && ushort.TryParse(number, out var days))
        {
            return DateTimeOffset.UtcNow.AddDays(days).ToUnixTimeMilliseconds();
        }

        var time = CtlException.Parse(
            () => TimeText.Parse(text, TimeZoneInfo.Local, "2027-04-01 or 90d"),
            why => $"invalid --rotate-by \"{text}\": {why}");
        Invocation.Require(time > DateTimeOffset.UnixEpoch, "--rotate-by must be after 1970");
        return time.ToUnixTimeMilliseconds();
    }
}

internal sealed class SecretGetCommand()
    : SecretCommand("get", "Prints the current value of a secret.", "<key>")
{
    public override string Details => """
        A file or pipe gets exactly the value, without a line break after it.
        """;

    public override async Task RunAsync(Invocation run)
    {
        var key = KvText.Encode(KeyOf(run));
        using var connection = await run.ConnectAsync();
        var secret = await SecretsOf(connection).ReadAsync(key);
        Invocation.Require(
            Console.IsOutputRedirected || run.Output.IsHex || SecretValues.IsText(secret.Type),
            "the secret is not text: redirect the output to a file, or add --hex",
            ExitCode.Error);
        run.Output.Bytes(secret.Value.ToWire());
        if (!Console.IsOutputRedirected)
        {
            run.Output.Line();
        }
    }
}

internal sealed class SecretClearCommand : SecretCommand
{
    private readonly Flag<bool> _prefix =
        Flag.Switch(
            "prefix", "Clear all secrets in a folder such as app/, or with a beginning such as app*.");

    public SecretClearCommand()
        : base("clear", "Destroys the earlier versions of a secret.", "[options] <key>") => Add(_prefix);

    public override string Details => """
        Prints the number of destroyed versions. The current version stays, so delete the key first to
        destroy all. No undo or restore of keys brings a destroyed version back.
        """;

    public override async Task RunAsync(Invocation run)
    {
        var key = KvText.Encode(run.Get(_prefix) ? PrefixOf(KeyOf(run)) : KeyOf(run));
        var end = run.Get(_prefix) ? KeyBytes.PrefixEnd(key) : null;
        key = KeyBytes.PrefixStart(key);
        using var connection = await run.ConnectAsync();
        var cleared = await SecretsOf(connection).ClearAsync(key, end);
        // After a typing error, the user would believe that a leaked secret is gone.
        Invocation.Require(
            cleared.Keys > 0,
            $"found no secret and no earlier version for {KeyText.Printable(KeyBytes.Describe(key, end))}",
            ExitCode.Error);
        run.Output.Line($"{cleared.Destroyed}");
    }

    /// <summary>No read shows the removed secrets outside a folder, so the prefix must say what it
    /// means.</summary>
    private static string PrefixOf(string text)
    {
        var prefix = Selection.Parse(text);
        Invocation.Require(!prefix.IsBareFolderName, KeyText.Printable(prefix.DescribeAmbiguity()));
        Invocation.Require(
            prefix.Form != SelectionForm.Pattern, $"a prefix cannot be a pattern. {Selection.Escape}");
        return prefix.Name;
    }
}
