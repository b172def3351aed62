using System.Globalization;
using Kv.Client.Core.Messages;
using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Commands;

internal sealed class SecretListCommand : SecurityCommand
{
    private readonly Flag<bool> _prefix = PrefixFlag();

    public SecretListCommand()
        : base("list", "Lists secrets with their readers, without their values.", "[options] [key]") =>
        Add(_prefix);

    public override string Details => """
        Prints each key with the time and the author of its current version, its date for a rotation,
        and its readers. Only root and auditors see the readers. The last column is "incomplete" if
        others may have seen the version. Without a key, the command lists all secrets.
        """;

    public override async Task RunAsync(Invocation run)
    {
        var range = RangeOf(run, _prefix) ?? KeyRanges.OfPrefix([]);
        using var connection = await run.ConnectAsync();
        var secrets = await new SecretClient(connection.Core, CancellationToken.None)
            .ListAsync(range.Key, range.RangeEnd);
        Invocation.Require(
            secrets.Count > 0 || range.RangeEnd is not null,
            $"there is no secret '{KeyText.Printable(KvText.Decode(range.Key))}'; a folder ends in a slash",
            ExitCode.Error);
        SecretReaders.DescribeDoubts(secrets).ToList().ForEach(Warn);
        string[] headings = ["key", "created", "created_by", "rotate_by", "readers", "list"];
        Print(run, headings, secrets.ConvertAll(RowOf));
    }

    private static object[] RowOf(SecretInfo secret) =>
    [
        KvText.Decode(secret.Key),
        Show(secret.Created),
        secret.NameAuthor() ?? "",
        Show(secret.RotateBy),
        secret.ListReaders(),
        secret.Doubt.Length == 0 ? "complete" : "incomplete",
    ];

    private static string Show(long time) =>
        SecretReaders.TimeOf(time)?.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture) ?? "";
}
