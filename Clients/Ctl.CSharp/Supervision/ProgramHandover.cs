using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Kv.Ctl.Supervision;

/// <summary>Lets a program take kvctl's place, so that it gets all signals and decides the exit
/// code.</summary>
internal static partial class ProgramHandover
{
    private const int SigPipe = 13;

    /// <summary>On Unix, the program replaces this process, and the method returns only by an
    /// exception.</summary>
    /// <param name="program">The full path of the program, and its arguments.</param>
    /// <param name="start">The result of <see cref="Subprocess.Prepare"/>, with the final
    /// environment.</param>
    /// <exception cref="CtlException">The program cannot be started.</exception>
    public static async Task<int> RunAsync(string[] program, ProcessStartInfo start)
    {
        if (!OperatingSystem.IsWindows())
        {
            throw Replace(program, start.Environment);
        }

        // The console also sends these to the program, which decides what they mean.
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, one => one.Cancel = true);
        using var quit = PosixSignalRegistration.Create(PosixSignal.SIGQUIT, one => one.Cancel = true);
        using var process = Subprocess.Start(start, program[0]);
        return await Subprocess.WaitAsync(process, CancellationToken.None);
    }

    private static CtlException Replace(string[] program, IDictionary<string, string?> environment)
    {
        RemoveRuntimeFiles();
        // .NET ignores SIGPIPE, and the program would inherit that.
        var previous = SetHandler(SigPipe, 0);
        _ = Execute(
            program[0], ToNative(program), ToNative(environment.Select(one => $"{one.Key}={one.Value}")));
        var reason = Marshal.GetLastPInvokeErrorMessage();
        _ = SetHandler(SigPipe, previous);
        return new(ExitCode.Error, $"cannot run {program[0]}: {reason}");
    }

    /// <summary>The portable build has files for debuggers, which .NET deletes only at a normal
    /// exit.</summary>
    private static void RemoveRuntimeFiles()
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
        {
            return;
        }

        try
        {
            string[] kinds = ["clr-debug-pipe", "dotnet-diagnostic"];
            var files = kinds.SelectMany(
                kind => Directory.GetFiles(Path.GetTempPath(), $"{kind}-{Environment.ProcessId}-*"));
            files.ToList().ForEach(File.Delete);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // A file that remains does not affect the program.
        }
    }

    /// <summary>Keeps the bytes of arguments that are not UTF-8. The process ends before it would free the
    /// memory.</summary>
    private static nint[] ToNative(IEnumerable<string> texts)
    {
        return [.. texts.Select(Copy), 0];

        static nint Copy(string text)
        {
            byte[] bytes = [.. KvText.Encode(text), 0];
            var copy = Marshal.AllocHGlobal(bytes.Length);
            Marshal.Copy(bytes, 0, copy, bytes.Length);
            return copy;
        }
    }

    [LibraryImport(
        "libc", EntryPoint = "execve", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Execute(string path, nint[] arguments, nint[] environment);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetHandler(int signal, nint handler);
}
