using System.Diagnostics;
using System.Globalization;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Uses strace to make every fdatasync of a server fail with EIO, until disposed. Other system calls are not affected.</summary>
internal sealed class SyncFault : IDisposable
{
    private readonly Process _strace;

    private SyncFault(Process strace) => _strace = strace;

    /// <summary>Starts injecting the fault; returns null if strace is not installed or may not trace the server.</summary>
    public static async Task<SyncFault?> TryStartAsync(ServerProcess server)
    {
        string[] arguments =
        [
            "-f", "-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EIO", "-o", "/dev/null", "-p", server.Id.ToString(CultureInfo.InvariantCulture),
        ];
        try
        {
            var fault = new SyncFault(Process.Start(new ProcessStartInfo("strace", arguments) { RedirectStandardError = true })!);
            if (await fault.IsAttachedAsync())
            {
                return fault;
            }

            fault.Dispose();
        }
        catch (System.ComponentModel.Win32Exception)
        {
            // strace is not installed.
        }

        return null;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_strace.HasExited)
        {
            // On SIGTERM strace detaches, and the server keeps running.
            HostOs.TerminateAsync(_strace).Wait();
            _strace.WaitForExit();
        }

        _strace.Dispose();
    }

    // strace prints a line once it has attached to all threads. Later output, about new threads, is not needed.
    private async Task<bool> IsAttachedAsync()
    {
        string? line = await _strace.StandardError.ReadLineAsync().WaitAsync(Eventually.MaxWait);
        return line is not null && line.Contains("attached", StringComparison.Ordinal);
    }
}
