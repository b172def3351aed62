using Kv.Common.Platform;
using Kv.Node.Options;

namespace Kv.Node.Diagnostics;

/// <summary>A stream that writes to all outputs of the log (<c>--log-outputs</c>).</summary>
internal sealed class LogOutputs : WriteOnlyStream
{
    private const string OutputsFlag = "--log-outputs";

    private readonly LogOutput[] _outputs;

    private LogOutputs(IEnumerable<LogOutput> outputs)
    {
        _outputs = [.. outputs];
        // The last lines explain why a process ends, so write them in every case.
        AppDomain.CurrentDomain.UnhandledException += (_, _) => Dispose();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Dispose();
    }

    /// <summary>Opens the outputs. Existing files are appended to.</summary>
    /// <exception cref="OptionsException">A file is not writable.</exception>
    public static Stream Open(NodeOptions options)
    {
        var format = LogFormat.Of(options.LogFormat);
        return new LogOutputs(
            options.LogOutputs.Distinct(StringComparer.Ordinal).Select(name => new LogOutput(name, OpenOne(name, options), format)));
    }

    /// <summary>Checks that the outputs and the audit log can be opened, without creating files.</summary>
    /// <exception cref="OptionsException">A file is not writable.</exception>
    public static void Check(NodeOptions options)
    {
        var files = options.LogOutputs.Where(NodeOptions.IsLogFile).Select(name => (Flag: OutputsFlag, Name: name)).Append((Flag: "--audit-log", Name: options.Audit.File));
        foreach (var (flag, name) in files.Where(file => file.Name.Length > 0 && !StandardStreams.Has(file.Name)))
        {
            try
            {
                // The node creates its data directory before it opens the audit log.
                var folder = Path.GetDirectoryName(Path.GetFullPath(name));
                var isCreated = flag != OutputsFlag
                    && folder == Path.TrimEndingDirectorySeparator(Path.GetFullPath(options.DataDir));
                if (Path.Exists(name) || !(isCreated || Directory.Exists(folder)))
                {
                    // Also open the file for reading, because opening a named pipe only for writing would wait for a reader.
                    FileInUse.Retry(() => File.OpenHandle(name, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite)).Dispose();
                }
            }
            catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
            {
                throw Unusable(flag, name, problem);
            }
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        foreach (var output in _outputs)
        {
            output.Write(buffer);
        }
    }

    protected override void Dispose(bool disposing)
    {
        foreach (var output in _outputs)
        {
            output.Dispose();
        }

        base.Dispose(disposing);
    }

    private static Stream OpenOne(string name, NodeOptions options)
    {
        if (!NodeOptions.IsLogFile(name))
        {
            return name == "stdout" ? Terminal.OpenOutput() : Terminal.OpenError();
        }

        try
        {
            var rotation = options.EnableLogRotation ? options.LogRotation : new LogRotation(MaxSize: int.MaxValue);
            return StandardStreams.TryOpen(name) ?? new RotatingFile(name, rotation, TimeProvider.System);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Unusable(OutputsFlag, name, problem);
        }
    }

    private static OptionsException Unusable(string flag, string name, Exception problem) => new($"{flag} {name}: {problem.Message}");
}
