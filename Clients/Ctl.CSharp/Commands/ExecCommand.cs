using Kv.Client.Settings;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Exec;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Commands;

internal sealed class ExecCommand : CtlCommand
{
    private readonly Flag<string> _prefix = Flag.Repeated(
        "prefix", "The folder whose keys become variables, such as env/. Of several, the later one wins.");

    private readonly Flag<string> _separator = Flag.NonEmptyText(
        "separator", "The text that replaces each slash of a key.", SettingName.VariableSeparator);

    private readonly Flag<bool> _upperCase =
        Flag.Switch("upper-case", "Convert the names of the variables to upper case.");

    private readonly Flag<string> _allowed = Flag.List(
        "allow", "Variables that keys may set although they select code or affect TLS, separated by commas.");

    private readonly Flag<bool> _inheritsLogin =
        Flag.Switch("inherit-login", "Pass the variables with kvctl's password or token on to the program.");

    private readonly Flag<bool> _masks =
        Flag.Switch("mask", "Hide the secrets in the log of GitHub Actions or Azure Pipelines.");

    private readonly Flag<string> _files = Flag.Repeated(
        "files", "Write the keys of a folder below the prefix as files instead, as in tls/=/run/web.");

    private readonly Flag<string> _mode = Flag.NonEmptyText("mode", "The permissions of the files.", "0600");

    private readonly Flag<bool> _watch =
        Flag.Switch("watch", "Restart the program when its settings change.");

    private readonly Flag<string> _signal = Flag.NonEmptyText(
        "signal", "With --watch, send a signal such as HUP instead if only files have changed.");

    private readonly Flag<string> _cache = Flag.NonEmptyText(
        "cache", "An encrypted file with the last settings, from which the program starts in an outage.");

    public ExecCommand()
        : base("exec", "Runs a program with keys as its environment.", "-- <program> [arguments...]") =>
        Add(
            _prefix, _separator, _upperCase, _allowed, _inheritsLogin, _masks, _files, _mode, _watch, _signal,
            _cache);

    public override string Details => """
        With --prefix env/, the key env/DB_HOST becomes the variable DB_HOST, and env/Db/Host becomes
        Db__Host. All keys are read at one revision, and a secret supplies its text. The program gets
        kvctl's input and signals, and the exit code is the program's.
        The program does not start if a prefix has no keys, or if a key would set a variable that decides
        which code runs or which servers are trusted, such as PATH or SSL_CERT_FILE.
        With --files tls/=/run/web, the key env/tls/key.pem becomes the file /run/web/key.pem until the
        program ends. With --watch, an outage or a refused key leaves the program running.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Dash == 0 && run.Words.Length > 0, "exec takes -- and a program to run");
        var (scope, folders) = (new SettingsScope(ReadPrefixes(run)), ReadFolders(run));
        var (mode, signal, inputOf) = (ReadMode(run), ReadSignal(run), InputReader(run, folders));
        string[] program = [Subprocess.Require(run.Words[0]), .. run.Words[1..]];
        using var connection = Connector.Create(await run.SettingsAsync(), isQuiet: run.Get(_watch));
        var source = new ExecSource(connection, scope, run.Get(_cache));
        int code;
        try
        {
            var input = inputOf(await source.LoadAsync());
            if (folders.Length > 0 || run.Get(_watch))
            {
                code = await new ExecRun(program, source, inputOf, one => EnvironmentOf(run, one))
                {
                    Folders = folders,
                    Mode = mode,
                    Watches = run.Get(_watch),
                    ReloadSignal = signal,
                }.RunAsync(input);
            }
            else
            {
                source.Accept(input.Settings);
                connection.Dispose();
                var start = Subprocess.Prepare(program, EnvironmentOf(run, input));
                code = await ProgramHandover.RunAsync(program, start);
            }
        }
        catch (Exception problem)
            when (problem is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new CtlException(ExitCode.Error, KeyText.Printable(problem.Message), problem);
        }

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

    private FileFolder[] ReadFolders(Invocation run)
    {
        var folders = Array.ConvertAll(_files.GetAll(run.Parsed), FileFolder.Parse);
        Invocation.Require(
            folders.DistinctBy(folder => folder.Directory).Count() == folders.Length,
            "each --files needs its own directory");
        return folders;
    }

    private UnixFileMode ReadMode(Invocation run)
    {
        var isGiven = _mode.IsGiven(run.Parsed);
        Invocation.Require(!isGiven || _files.IsGiven(run.Parsed), "--mode needs --files");
        Invocation.Require(
            !isGiven || !OperatingSystem.IsWindows(),
            "Windows has no --mode; there, only your account can read the files");
        Invocation.Require(
            run.Get(_mode) is { Length: 3 } or ['0', _, _, _]
                && run.Get(_mode).All(c => c is >= '0' and <= '7'),
            "--mode takes octal permissions such as 0640");
        return (UnixFileMode)Convert.ToInt32(run.Get(_mode), 8);
    }

    private int? ReadSignal(Invocation run)
    {
        if (!_signal.IsGiven(run.Parsed))
        {
            return null;
        }

        Invocation.Require(
            run.Get(_watch) && _files.IsGiven(run.Parsed), "--signal needs --watch and --files");
        Invocation.Require(!OperatingSystem.IsWindows(), "Windows has no signals; omit --signal to restart");
        var name = run.Get(_signal).ToUpperInvariant();
        name = name is ['S', 'I', 'G', .. var rest] ? rest : name;
        Invocation.Require(
            ProgramSignals.Numbers.TryGetValue(name, out var number),
            $"--signal must be one of {string.Join(", ", ProgramSignals.Numbers.Keys)}");
        return number;
    }

    /// <summary>Returns a function that also masks the secrets, before the program can print them.</summary>
    private Func<LoadedSettings, ProgramInput> InputReader(Invocation run, FileFolder[] folders)
    {
        Invocation.Require(
            run.Get(_separator).All(VariableNames.IsNameCharacter),
            "--separator may have only letters, digits and the characters _ . - :");
        var allowed = run.Get(_allowed).Split(',', StringSplitOptions.TrimEntries);
        var variables = new KeyVariables(run.Get(_separator), run.Get(_upperCase), allowed);
        var masks = run.Get(_masks) ? LogMasks.Find(Environment.GetEnvironmentVariable) : null;
        Invocation.Require(masks is not null || !run.Get(_masks), $"--mask {LogMasks.Unavailable}");
        return settings =>
        {
            var input = ProgramInput.Of(settings, variables, folders);
            if (masks is not null)
            {
                run.Output.Lines(input.Secrets.SelectMany(masks.CommandsFor));
                run.Output.Flush();
            }

            return input;
        };
    }

    private Dictionary<string, string?> EnvironmentOf(Invocation run, ProgramInput input)
    {
        var changes = run.Get(_inheritsLogin)
            ? []
            : LoginVariables.Removal(Environment.GetEnvironmentVariable, run.Global.IdentityText(run.Parsed));
        // The keys come last, because they may give the program a login of its own.
        foreach (var (name, value) in input.Variables)
        {
            changes[name] = value;
        }

        return changes;
    }
}
