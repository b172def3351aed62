using Kv.Ctl.CommandLine;

namespace Kv.Ctl.Commands;

internal sealed class ExecCommand : CtlCommand
{
    private readonly Flag<string> _prefix =
        Flag.Text("prefix", "The folder whose keys become variables, such as env/.");

    private readonly Flag<string> _allowed =
        Flag.List("allow", "Variables that keys may set although they select code, separated by commas.");

    public ExecCommand()
        : base("exec", "Runs a program with keys as its environment.", "-- <program> [arguments...]") =>
        Add(_prefix, _allowed);

    public override string Details => """
        With --prefix env/, the key env/DB_HOST becomes the variable DB_HOST. All keys are read at one
        revision, and a secret supplies its text. The program gets kvctl's input and signals, and the exit
        code is the program's.
        The program does not start if there are no keys, or if a key would set a variable that decides
        which code runs, such as PATH or LD_PRELOAD.
        """;

    public override async Task RunAsync(Invocation run)
    {
        Invocation.Require(run.Dash == 0 && run.Words.Length > 0, "exec takes -- and a program to run");
        Invocation.Require(run.Get(_prefix).Length > 0, "exec needs --prefix, such as --prefix env/");
        var program = Subprocess.Require(run.Words[0]);
        var text = run.Get(_prefix);
        // Otherwise "env" would also select the keys of "env-prod/".
        var prefix = KvText.Encode(char.IsLetterOrDigit(text[^1]) ? text + "/" : text);
        var allowed = run.Get(_allowed).Split(',', StringSplitOptions.TrimEntries);
        Dictionary<string, string> variables;
        using (var connection = await run.ConnectAsync())
        {
            variables = await SecretClient.RereadAsync(
                () => KeyVariables.ReadAsync(connection.Core, prefix, allowed));
        }

        var code = await ProgramHandover.RunAsync([program, .. run.Words[1..]], variables);
        if (code != 0)
        {
            throw new CtlException((ExitCode)code, "");
        }
    }
}
