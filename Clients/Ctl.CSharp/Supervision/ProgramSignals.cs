using System.Globalization;
using System.Runtime.InteropServices;

namespace Kv.Ctl.Supervision;

/// <summary>Passes the signals for kvctl on to the program that runs in its place.</summary>
internal sealed partial class ProgramSignals : IDisposable
{
    public const int Terminate = 15;

    private const int Interrupt = 2;
    private const int Quit = 3;

    private readonly PosixSignalRegistration[] _registrations;
    private volatile int _ending;
    private volatile bool _isRunning;
    private volatile int _program;

    public ProgramSignals() => _registrations = OperatingSystem.IsWindows()
        ? [Register(PosixSignal.SIGINT, Interrupt), Register(PosixSignal.SIGQUIT, Quit)]
        : [.. Numbers.Values.Append(Terminate).Select(number => Register((PosixSignal)number, number))];

    /// <summary>The signals besides SIGTERM whose meaning a program chooses.</summary>
    public static Dictionary<string, int> Numbers { get; } = new()
    {
        ["HUP"] = 1,
        ["INT"] = Interrupt,
        ["QUIT"] = Quit,
        ["USR1"] = OperatingSystem.IsLinux() ? 10 : 30,
        ["USR2"] = OperatingSystem.IsLinux() ? 12 : 31,
        ["WINCH"] = 28,
    };

    /// <summary>Passes a signal that kvctl has received on to the running program.</summary>
    public Action<int>? Target { get; set; }

    /// <summary>The signal after which no program must start; null if none has arrived.</summary>
    public int? EndingSignal => _ending == 0 ? null : _ending;

    [LibraryImport("libc", EntryPoint = "kill")]
    public static partial int Kill(int id, int signal);

    /// <summary>Call this when the id of the program's process is known.</summary>
    public void OnProcess(int id) => _program = id;

    /// <summary>Returns false if the signal would end the program, or would be ignored. That is so for most
    /// wrapper scripts, and for a program that is still starting. Only Linux can tell.</summary>
    public bool HasHandler(int signal)
    {
        try
        {
            // A program that blocks a signal waits for it.
            return _program != 0 && (!OperatingSystem.IsLinux() || File.ReadLines($"/proc/{_program}/status")
                .Select(line => line.Split(':'))
                .Where(field => field is ["SigCgt" or "SigBlk", _])
                .Select(field => ulong.Parse(field[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
                .Any(mask => (mask & (1UL << (signal - 1))) != 0));
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or is hidden.
            return false;
        }
    }

    /// <summary>Call this only if the program has a handler.</summary>
    public void Send(int signal) => _ = Kill(_program, signal);

    /// <summary>Call this after each start of the program.</summary>
    /// <param name="stop">Called if a signal that ends kvctl has arrived too early for the program.</param>
    public void OnStart(Action stop)
    {
        _isRunning = true;
        if (_ending != 0)
        {
            stop();
        }
    }

    /// <summary>Call this before the program is stopped for a restart. Until the next start, Ctrl+C ends
    /// kvctl.</summary>
    public void OnStop() => (_isRunning, _program) = (false, 0);

    public void Dispose() => Array.ForEach(_registrations, registration => registration.Dispose());

    private PosixSignalRegistration Register(PosixSignal signal, int number) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            if (number == Terminate || (!_isRunning && number is Interrupt or Quit))
            {
                _ending = number;
            }

            Target?.Invoke(number);
        });
}
