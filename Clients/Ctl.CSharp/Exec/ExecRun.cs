using Kv.Client.Settings;
using Kv.Ctl.Supervision;

namespace Kv.Ctl.Exec;

/// <summary>Runs the program of exec with its files, and reloads it when its settings change.</summary>
/// <param name="environment">Returns the changes to kvctl's own environment for these variables.</param>
internal sealed class ExecRun(
    string[] program, ExecSource source, Func<LoadedSettings, ProgramInput> inputOf,
    Func<ProgramInput, Dictionary<string, string?>> environment)
{
    private readonly List<FileDirectory> _directories = [];
    private Task<LoadedSettings>? _next;

    public FileFolder[] Folders { get; init; } = [];

    public UnixFileMode Mode { get; init; } = PrivateFile.Mode;

    public bool Watches { get; init; }

    /// <summary>Tells the program to read its files again; null to restart it instead.</summary>
    public int? ReloadSignal { get; init; }

    /// <summary>Returns the exit code of the program.</summary>
    /// <exception cref="IOException">The files cannot be written.</exception>
    public async Task<int> RunAsync(ProgramInput input)
    {
        // From here on, a signal must not end kvctl before it has removed the files.
        using var signals = new ProgramSignals();
        using var end = new Scope(CancellationToken.None);
        try
        {
            Array.ForEach(Folders, folder => _directories.Add(new(folder.Directory, Mode)));
            Stage(input);
            source.Accept(input.Settings);
            while (signals.EndingSignal is null)
            {
                _directories.ForEach(directory => directory.Publish());
                using var stop = new CancellationTokenSource();
                var supervised = new Supervised(program, environment(input)) { Signals = signals };
                var running = Supervisor.RunAsync(supervised, CancellationToken.None, stop.Token);
                // A signal from before the start has not reached the program.
                signals.OnStart(stop.Cancel);
                if (await WaitForRestartAsync(input, running, signals, end.Token) is not { } changed)
                {
                    return await running;
                }

                Console.Error.WriteLine($"Restarting {program[0]} with revision {changed.Settings.Revision}");
                input = changed;
                signals.OnStop();
                await stop.CancelAsync();
                await running;
            }

            return 128 + signals.EndingSignal.Value;
        }
        finally
        {
            _directories.ForEach(directory => directory.Dispose());
        }
    }

    /// <summary>Returns null if the program has ended, or is about to.</summary>
    private async Task<ProgramInput?> WaitForRestartAsync(
        ProgramInput input, Task running, ProgramSignals signals, CancellationToken end)
    {
        while (Watches)
        {
            _next ??= source.NextAsync(end);
            if (await Task.WhenAny(running, _next) == running || signals.EndingSignal is not null)
            {
                break;
            }

            var changed = TryStage(await _next, input);
            _next = null;
            if (changed is null)
            {
                continue;
            }

            // No signal can change the variables of a running program.
            if (ReloadSignal is not { } signal || !changed.HasSameVariables(input))
            {
                return changed;
            }

            if (!signals.HasHandler(signal))
            {
                Console.Error.WriteLine(
                    $"Warning: {program[0]} has no handler for the signal of --signal, and must restart. "
                    + "If it is a wrapper, run the server itself, or let the wrapper start it with exec.");
                return changed;
            }

            _directories.ForEach(directory => directory.Publish());
            signals.Send(signal);
            Console.Error.WriteLine($"Signaling {program[0]} to read revision {changed.Settings.Revision}");
            input = changed;
        }

        return null;
    }

    /// <summary>Returns null if the settings are refused, or if the program would get nothing new.</summary>
    private ProgramInput? TryStage(LoadedSettings settings, ProgramInput current)
    {
        try
        {
            var input = inputOf(settings);
            var isSame = input.HasSameVariables(current) && input.HasSameFiles(current);
            if (!isSame)
            {
                Stage(input);
            }

            source.Accept(settings);
            return isSame ? null : input;
        }
        catch (Exception problem)
            when (problem is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            source.Refuse(problem);
            return null;
        }
    }

    private void Stage(ProgramInput input)
    {
        foreach (var (directory, files) in _directories.Zip(input.Files))
        {
            directory.Stage(files);
        }
    }
}
