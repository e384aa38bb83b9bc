using System.Collections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tsdb.Embedded;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Model.Files;
using Tsdb.Server;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Testing.Processes;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>The server, as its command line starts it.</summary>
internal sealed class ServerNode(string directory, Tuning tuning, params string[] flags) : Node(directory)
{
    private readonly Uri _address = new($"http://127.0.0.1:{PeerProcess.FreePort()}");
    private volatile IServiceProvider? _services; // changes when a member restarts by itself
    private Task<int> _running = Task.FromResult(0);

    public override Caller Caller => new(_address);

    public override TimeSeriesDatabase Database => _services!.GetRequiredService<DatabaseHost>().Database;

    protected override async Task StartAsync(IFileSystem files)
    {
        var listening = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var errors = new StringWriter();
        string[] arguments = ["--data-dir", Directory, "--listen", $"{_address}", "--otlp-listen", "none", .. tuning.Flags, .. flags];
        _running = new CommandLine(new Hashtable()).RunAsync(arguments, (options, file) => ServerApplication.RunAsync(Tuned(options), file, Adjust), errors);
        if (await Task.WhenAny(listening.Task, _running).WaitAsync(Eventually.MaxWait) == _running)
        {
            throw new InvalidOperationException($"The server exited with {await _running}. {errors}");
        }

        void Adjust(IServiceCollection services) => services.AddSingleton(files).AddLogging(logging => logging.ClearProviders())
            .AddSingleton<IHostLifetime>(provider =>
            {
                _services = provider;
                provider.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => listening.TrySetResult());
                return new WithoutSignals();
            });
    }

    protected override async Task CloseAsync()
    {
        if (!_running.IsCompleted)
        {
            _services!.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        }

        await _running.WaitAsync(Eventually.MaxWait);
    }

    private ServerOptions Tuned(ServerOptions options) => options with
    {
        Storage = options.Storage with { Packing = tuning.Packing, CollectGarbage = false }, // the heap is that of many servers
        Query = options.Query with { Engine = options.Query.Engine with { Parallelism = tuning.Workers } },
    };

    private sealed class WithoutSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
