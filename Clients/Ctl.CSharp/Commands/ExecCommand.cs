using Kv.Ctl.CommandLine;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Commands;

internal sealed class ExecCommand : CtlCommand
{
    private readonly Flag<string> _prefix = Flag.Repeated(
        "prefix", "The folder whose keys become variables, such as env/. Of several, the later one wins.");

    private readonly Flag<string> _separator = Flag.NonEmptyText(
        "separator", "The text that replaces each slash of a key.", VariableNames.DefaultSeparator);

    private readonly Flag<bool> _upperCase =
        Flag.Switch("upper-case", "Convert the names of the variables to upper case.");

    private readonly Flag<string> _allowed = Flag.List(
        "allow", "Variables that keys may set although they select code or affect TLS, separated by commas.");

    private readonly Flag<bool> _inheritsLogin =
        Flag.Switch("inherit-login", "Pass the variables with kvctl's password or token on to the program.");

    private readonly Flag<bool> _masks =
        Flag.Switch("mask", "Hide the secrets in the log of GitHub Actions or Azure Pipelines.");

    public ExecCommand()
        : base("exec", "Runs a program with keys as its environment.", "-- <program> [arguments...]") =>
        Add(_prefix, _separator, _upperCase, _allowed, _inheritsLogin, _masks);

    public override string Details => """
        With --prefix env/, the key env/DB_HOST becomes the variable DB_HOST, and env/Db/Host becomes
        Db__Host. All keys are read at one revision, and a secret supplies its text. The program gets
        kvctl's input and signals, and the exit code is the program's.
        The program does not start if a prefix has no keys, or if a key would set a variable that decides
        which code runs or which servers are trusted, such as PATH or SSL_CERT_FILE.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Dash == 0 && run.Words.Length > 0, "exec takes -- and a program to run");
        Invocation.Require(
            run.Get(_separator).All(VariableRules.IsNameCharacter),
            "--separator may have only letters, digits and the characters _ . - :");
        var prefixes = ReadPrefixes(run);
        string[] program = [Subprocess.Require(run.Words[0]), .. run.Words[1..]];
        var start = Subprocess.Prepare(program, new Dictionary<string, string>());
        if (!run.Get(_inheritsLogin))
        {
            LoginVariables.RemoveFrom(start.Environment, run.Global.IdentityText(run.Parsed));
        }

        // The keys come last, because they may give the program a login of its own.
        foreach (var (name, value) in await ReadVariablesAsync(run, prefixes))
        {
            start.Environment[name] = value;
        }

        var code = await ProgramHandover.RunAsync(program, start);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, "");
        }
    }

    private string[] ReadPrefixes(Invocation run)
    {
        var prefixes = _prefix.GetAll(run.Parsed);
        Invocation.Require(prefixes.Length > 0, "exec needs --prefix, such as --prefix env/");
        Invocation.Require(!prefixes.Contains(""), "--prefix is empty: check that its variable is set");
        // Otherwise "env" would also select the keys of "env-prod/".
        var folders = Array.ConvertAll(prefixes, KeyRange.WithoutStar);
        return Array.ConvertAll(folders, one => one.IsBareFolderName ? one.Name + "/" : one.Name);
    }

    private async Task<Dictionary<string, string>> ReadVariablesAsync(Invocation run, string[] prefixes)
    {
        var allowed = run.Get(_allowed).Split(',', StringSplitOptions.TrimEntries);
        var (separator, isUpperCase) = (run.Get(_separator), run.Get(_upperCase));
        var masks = run.Get(_masks) ? LogMasks.Find(Environment.GetEnvironmentVariable) : null;
        Invocation.Require(masks is not null || !run.Get(_masks), $"--mask {LogMasks.Unavailable}");
        using var connection = await run.ConnectAsync();
        var (values, secrets) = await SecretClient.RereadAsync(async () =>
        {
            var variables = new KeyVariables(connection.Core, separator, isUpperCase, allowed);
            return (await variables.ReadAsync(prefixes), variables.Secrets);
        });
        if (masks is not null)
        {
            run.Output.Lines(secrets.SelectMany(masks.CommandsFor));
            run.Output.Flush();
        }

        return values;
    }
}
