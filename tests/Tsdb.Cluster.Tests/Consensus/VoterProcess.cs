using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;
using Tsdb.Testing.Processes;

namespace Tsdb.Cluster.Tests.Consensus;

/// <summary>A <see cref="VoterProgram"/> running in a child process.</summary>
internal sealed class VoterProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Channel<string> _responses = Channel.CreateUnbounded<string>();
    private readonly Task _reading;

    private VoterProcess(IEnumerable<string> arguments, Action<string> mapLearned)
    {
        _process = Process.Start(new ProcessStartInfo("dotnet", [typeof(VoterProgram).Assembly.Location, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["DOTNET_TieredPGO"] = "0" }, // too short-lived to benefit
        })!;
        _reading = ReadAsync(mapLearned);
    }

    /// <summary>The process ID.</summary>
    public string Id => _process.Id.ToString(CultureInfo.InvariantCulture);

    /// <summary>Starts a voter, and completes when it is running.</summary>
    /// <param name="arguments">The program's arguments.</param>
    /// <param name="mapLearned">Called with the version and digest of each map that it applies.</param>
    public static async Task<VoterProcess> StartAsync(IEnumerable<string> arguments, Action<string> mapLearned)
    {
        var voter = new VoterProcess(arguments, mapLearned);
        Task<string> errors = voter._process.StandardError.ReadToEndAsync();
        if (!await voter._responses.Reader.WaitToReadAsync().AsTask().WaitAsync(Eventually.MaxWait))
        {
            Assert.Fail($"The voter did not start: {await errors}");
        }

        Assert.That(await voter._responses.Reader.ReadAsync(), Is.EqualTo("started"));
        return voter;
    }

    /// <summary>Sends a request; returns null if the process exited before responding.</summary>
    public async Task<string?> CallAsync(string request)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(request);
            await _process.StandardInput.FlushAsync();
            return await _responses.Reader.ReadAsync().AsTask().WaitAsync(Eventually.MaxWait);
        }
        catch (Exception error) when (error is IOException or ChannelClosedException)
        {
            return null;
        }
    }

    /// <summary>Kills the process.</summary>
    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync().WaitAsync(Eventually.MaxWait);
        await _reading;
        _process.Dispose();
    }

    private async Task ReadAsync(Action<string> mapLearned)
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("map ", StringComparison.Ordinal))
            {
                mapLearned(line[4..]);
            }
            else
            {
                await _responses.Writer.WriteAsync(line.Replace("answer ", "", StringComparison.Ordinal));
            }
        }

        _responses.Writer.Complete();
    }
}
