// The PowerShell module also compiles this file, so it is limited to .NET Standard 2.0.
using System;
using System.Collections.Generic;
using System.ComponentModel;
using System.IO;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;

namespace Kv.Common.Platform.Programs;

/// <summary>Observes the standard error of the programs that this process starts while the tap exists. The
/// bytes still reach their destination unchanged.</summary>
/// <remarks>The tap replaces the standard error that programs inherit. If PowerShell redirected the stream
/// instead, it would wrap each line in an error, and wait for the services that a program leaves
/// behind.</remarks>
internal abstract class ErrorTap : IDisposable
{
    /// <summary>How long the end waits for the last output. A service can keep the pipe open
    /// forever.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    /// <summary>Oldest first. Each tap passes its bytes to the one that was newest before it.</summary>
    private static readonly List<ErrorTap> Active = [];

    private static nint s_original;

    private Thread? _reader;
    private volatile bool _hasEnded;

    /// <summary>The descriptor or handle to which programs write.</summary>
    protected abstract nint Inlet { get; }

    /// <summary>A copy of everything that programs write.</summary>
    protected abstract Stream Outlet { get; }

    /// <summary>Returns null if the system cannot provide a tap. The observer then gets the reason, because
    /// the program is more important than a copy of its output.</summary>
    /// <param name="observe">Called on another thread with a buffer and the number of its bytes.</param>
    public static ErrorTap? TryStart(Action<byte[], int> observe)
    {
        // .NET must open its own stream now, so that the stream does not lead into the tap afterwards.
        _ = (Console.Error, Console.IsErrorRedirected);
        try
        {
            lock (Active)
            {
                ErrorTap tap =
                    RuntimeInformation.IsOSPlatform(OSPlatform.Windows) ? new WindowsTap() : new UnixTap();
                s_original = Active.Count == 0 ? tap.SaveStandardError() : s_original;
                tap.SetStandardError(tap.Inlet);
                Active.Add(tap);
                tap._reader = new Thread(() => tap.Read(observe)) { IsBackground = true };
                tap._reader.Start();
                return tap;
            }
        }
        catch (Exception problem) when (problem is IOException or Win32Exception)
        {
            var note = Encoding.UTF8.GetBytes($"No output of programs was kept: {problem.Message}\n");
            observe(note, note.Length);
            return null;
        }
    }

    public void Dispose()
    {
        lock (Active)
        {
            Active.Remove(this);
            SetStandardError(Active.Count > 0 ? Active[Active.Count - 1].Inlet : s_original);
            if (Active.Count == 0)
            {
                ReleaseSaved(s_original);
            }
        }

        CloseInlet();
        var isDrained = _reader!.Join(DrainTime);
        _hasEnded = true;
        if (!isDrained)
        {
            lock (Active)
            {
                HandOver();
            }
        }
    }

    protected abstract nint SaveStandardError();

    protected abstract void SetStandardError(nint target);

    protected abstract void ReleaseSaved(nint saved);

    protected abstract void CloseInlet();

    /// <summary>Passes bytes from the outlet to their destination, unless another process does.</summary>
    protected virtual void Forward(byte[] buffer, int count)
    {
    }

    /// <summary>Keeps the pipe working for the services that outlive the tap and this process.</summary>
    protected virtual void HandOver()
    {
    }

    protected abstract void CloseOutlet();

    private void Read(Action<byte[], int> observe)
    {
        var buffer = new byte[16_384];
        try
        {
            while (!_hasEnded && Outlet.Read(buffer, 0, buffer.Length) is > 0 and var count)
            {
                if (!_hasEnded)
                {
                    observe(buffer, count);
                }

                Forward(buffer, count);
            }
        }
        catch (IOException)
        {
            // A broken pipe has no more output.
        }

        lock (Active)
        {
            CloseOutlet();
        }
    }
}
