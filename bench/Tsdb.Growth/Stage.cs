using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Testing.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.Growth;

/// <summary>The servers, databases and files of a scene, on which its steps run.</summary>
internal sealed class Stage : IAsyncDisposable
{
    private const int MaxErrorLength = 400;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly string HeapLimit = $"DOTNET_GCHeapHardLimit={GC.GetGCMemoryInfo().TotalAvailableMemoryBytes:X}";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<ServerProcess> _servers = [];
    private readonly Template _template = new();
    private string[] _serverArguments = [];
    private TimeSeriesDatabase? _library;
    private TsdbClient? _client;
    private PeerProcess? _influx;

    /// <summary>Runs the steps at one size.</summary>
    public async Task<Dictionary<Step, Cost>> RunAsync(Step[] steps, int size)
    {
        bool isFirst = _template.Size == 0;
        _template.Size = size;
        _template["dir"] = _directory.Path;
        _template["pass"] = Directory.CreateDirectory(_directory[$"{size}"]).FullName;
        _template["now"] = $"{DateTimeOffset.UtcNow.ToUnixTimeSeconds()}";
        _template["soon"] = $"{DateTimeOffset.UtcNow.AddMinutes(1).ToUnixTimeSeconds()}";
        _template["before"] = $"{DateTimeOffset.UtcNow.AddSeconds(-10).ToUnixTimeSeconds()}";
        Dictionary<Step, Cost> costs = [];
        foreach (Step step in steps)
        {
            bool isSkipped = step.IsOnce && !isFirst;
            try
            {
                costs[step] = isSkipped ? default : await MeasureAsync(step);
            }
            catch (Exception error) when (!step.IsOnce)
            {
                costs[step] = new Cost(0, 0, $"at {size}: {string.Concat(error.Message.ReplaceLineEndings(" ").Take(MaxErrorLength))}");
            }
        }

        return costs;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable? part in (IAsyncDisposable?[])[_client, _library, _influx, .. _servers])
        {
            await (part?.DisposeAsync() ?? default);
        }

        _directory.Dispose();
    }

    private Task<Cost> MeasureAsync(Step step)
    {
        int[] own = step.Action is "library" or "client" ? [Environment.ProcessId] : [];
        return step.Action == "restart" ? RestartAsync() : Cost.OfAsync([.. _servers.Select(server => server.Id), .. own], () => RunAsync(step));
    }

    private async Task<Cost> RestartAsync()
    {
        await using (ServerProcess old = _servers.Single())
        {
            _servers.Clear();
            await old.TerminateAsync();
            await old.WaitForExitAsync();
        }

        (_template["host"], _template["url"]) = (null, null);
        await StartAsync(_serverArguments);
        Authorize();
        return await Cost.OfStartAsync(_servers[0].Id);
    }

    private void Authorize() =>
        _servers[0].Client.DefaultRequestHeaders.Authorization ??= Secret is null ? null : new AuthenticationHeaderValue("Bearer", Secret);

    private async Task<Cost> RunAsync(Step step)
    {
        Cost cost = default;
        for (int index = 0; index < (step.IsRepeated ? _template.Size : 1); index++)
        {
            string Expand(string text) => _template.Expand(text, index);
            bool HasExpected(string text) => text.Contains(Expand(step.Expected), StringComparison.Ordinal);
            string[] arguments = [.. step.Target.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(word => Expand(word).Replace('·', ' '))];
            string output = "";
            switch (step.Action)
            {
                case "start":
                    await StartAsync(_serverArguments = arguments);
                    break;
                case "file":
                    await File.WriteAllTextAsync(Path.Combine(_template["pass"]!, arguments[0]), Expand(step.Body));
                    break;
                case "tsdb":
                    (cost, output) = await RunProgramAsync(["dotnet", RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
                    break;
                case "promtool":
                    await RunProgramAsync([PathOf("promtool"), .. arguments]);
                    break;
                case "influxd":
                    _influx ??= await InfluxProcess.StartAsync(PathOf("influxd"), _directory["influxd"]);
                    _template["influxd"] = $"{_influx.Client.BaseAddress}";
                    await InfluxProcess.LoadAsync(_influx.Client, "copied", Expand(step.Body));
                    break;
                case "library" when step.Target == "OpenAsync":
                    await (_library?.DisposeAsync() ?? default);
                    _library = await TimeSeriesDatabase.OpenAsync(Path.Combine(_template["pass"]!, "library"));
                    break;
                case "library" or "client":
                    ITsdb db = step.Action == "library" ? _library! : _client ??= new TsdbClient(_template["url"]!);
                    output = $"{await Calls.RunAsync(db, step.Target, _template.Size)}";
                    break;
                case "GET" when step.IsAwaited:
                    for (var waiting = Stopwatch.StartNew(); !HasExpected(output) && waiting.Elapsed < MaxWait; await Task.Delay(PollInterval))
                    {
                        output = await Requests.SendAsync(_servers[0].Client, step.Action, Expand(step.Target), "", "");
                    }

                    break;
                default:
                    foreach (string method in step.Action.Split(','))
                    {
                        output = await Requests.SendAsync(_servers[0].Client, method, Expand(step.Target), step.ContentType, Expand(step.Body));
                    }

                    _template.Remember(output, index);
                    Authorize();
                    break;
            }

            if (!HasExpected(output))
            {
                throw new InvalidDataException($"\"{Expand(step.Expected)}\" is not in: {output}");
            }
        }

        return cost;
    }

    private static string PathOf(string peer) => PeerProcess.TryFind(peer, out string? path) ? path : peer;

    // That of the scene's first access token.
    private string? Secret => field ??= _template["secret0"];

    private async Task StartAsync(string[] arguments)
    {
        string name = _servers.Count == 0 ? "" : $"{_servers.Count}";
        string address = PeerProcess.FreeClusterAddress();
        string[] cluster = arguments.Any(word => word.StartsWith("--cluster", StringComparison.Ordinal)) ? ["--cluster-listen", address] : [];
        var environment = new ServerEnvironment(["env", HeapLimit, "DOTNET_TieredCompilation=0"], _directory[$"socket{name}"]);
        ServerProcess server = await ServerProcess.StartAsync(environment, _directory[$"data{name}"], [.. cluster, .. arguments]);
        _servers.Add(server);
        server.AllowFirstToken();
        _template["host"] ??= server.Client.BaseAddress!.Authority;
        _template["url"] ??= $"http://{_template["host"]}";
        _template["member"] ??= address;
    }

    private async Task<(Cost Cost, string Output)> RunProgramAsync(string[] command)
    {
        string report = _directory["time"];
        var start = new ProcessStartInfo("time", ["-f", "%U %S %M", "-o", report, "env", HeapLimit, .. command])
        {
            WorkingDirectory = _template["pass"],
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TSDB_TOKEN"] = Secret },
        };
        using Process process = Process.Start(start)!;
        string[] output = await Task.WhenAll(process.StandardError.ReadToEndAsync(), process.StandardOutput.ReadToEndAsync());
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
        {
            throw new InvalidOperationException($"Exit code {process.ExitCode}: {string.Concat(output)}");
        }

        double[] used = [.. (await File.ReadAllTextAsync(report)).Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture))];
        return (new Cost((used[0] + used[1]) * 1000, used[2] / 1024), string.Concat(output));
    }
}
