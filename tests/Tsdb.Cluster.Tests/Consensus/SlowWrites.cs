using System.Diagnostics;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>Uses strace to delay each file write of a voter by 100 ms, until disposed.</summary>
internal sealed class SlowWrites : IDisposable
{
    private readonly Process _strace;

    private SlowWrites(Process strace) => _strace = strace;

    /// <summary>Attaches to the voter; null if strace is missing or not permitted.</summary>
    public static async Task<SlowWrites?> TryAttachAsync(VoterProcess voter)
    {
        string[] arguments = ["-f", "-e", "trace=pwrite64,pwritev", "-e", "inject=pwrite64,pwritev:delay_enter=100000", "-o", "/dev/null", "-p", voter.Id];
        try
        {
            var writes = new SlowWrites(Process.Start(new ProcessStartInfo("strace", arguments) { RedirectStandardError = true })!);
            if (await writes.IsAttachedAsync())
            {
                return writes;
            }

            writes.Dispose();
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
            HostOs.TerminateAsync(_strace).Wait();
            _strace.WaitForExit();
        }

        _strace.Dispose();
    }

    // strace prints a line once it traces all threads.
    private async Task<bool> IsAttachedAsync()
    {
        string? line = await _strace.StandardError.ReadLineAsync().WaitAsync(Eventually.MaxWait);
        return line is not null && line.Contains("attached", StringComparison.Ordinal);
    }
}
