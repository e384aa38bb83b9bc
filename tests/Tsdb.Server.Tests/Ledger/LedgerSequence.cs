using System.Net.Sockets;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Endpoints.Influx;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Ledger;

/// <summary>Sends seeded requests to a few series of its own, and after each compares all that is stored for them with what was acknowledged.</summary>
internal sealed class LedgerSequence(int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<LedgerRequest> _sent = [];
    private readonly Dictionary<(string Series, long TimeMs), double> _ledger = [];
    private readonly List<double> _pushed = []; // the server chooses their times, and repeats them
    private string _history = $"seed {seed}:";
    private int _lastValue;

    public async Task RunAsync(RunningServer server, int requests)
    {
        _history += "\nstart";
        await CompareAsync(server, allowedZeros: []);
        for (int i = 0; i < requests; i++)
        {
            LedgerRequest request = _sent.Count > 0 && _random.Next(4) == 0 ? _sent[_random.Next(_sent.Count)] : NextRequest();
            _sent.Add(request);
            await SendAsync(server, request, isDamaged: _random.Next(5) == 0);
        }
    }

    // Times are few and unordered, so that samples and start times collide.
    private LedgerRequest NextRequest()
    {
        string protocol = LedgerRequest.Protocols[_random.Next(LedgerRequest.Protocols.Length)];
        IEnumerable<LedgerSample> samples =
            from _ in Enumerable.Range(0, protocol == "push" ? 1 : _random.Next(1, 6))
            let timeMs = LedgerRequest.FirstTimeMs + (1000 * _random.Next(20))
            select new LedgerSample($"s{_random.Next(3)}", timeMs, ++_lastValue, timeMs - (1000 * _random.Next(6)), IsBad: _random.Next(5) == 0);
        return new LedgerRequest(protocol, $"q{seed}", [.. samples.DistinctBy(sample => (sample.Series, sample.TimeMs))]);
    }

    private async Task SendAsync(RunningServer server, LedgerRequest request, bool isDamaged)
    {
        LedgerSample[] valid = [.. request.Samples.Where(sample => !sample.IsBad && !isDamaged)];

        // A start after all stored samples is that of a new or restarted counter.
        (string, long)[] allowedZeros =
        [
            .. from sample in valid
               where request.HasStartTimes && !_ledger.Any(old => old.Key.Series == sample.Series && old.Key.TimeMs >= sample.StartMs)
               select (sample.Series, sample.StartMs),
        ];
        if (request.Protocol == "push")
        {
            _pushed.AddRange(valid.Select(sample => (double)sample.Value));
        }
        else
        {
            Array.ForEach(valid, sample => _ledger[(sample.Series, sample.TimeMs)] = sample.Value);
        }

        _history += $"\n{request.Protocol}{(isDamaged ? ", damaged" : "")}: {string.Join(' ', request.Samples.AsEnumerable())}";
        if (request.Protocol == "udp" && valid.Length > 0 && _sent.Count(request.Equals) == 1)
        {
            await SendDatagramAsync(server, request);
        }

        string? error = await LedgerTransport.SendAsync(server, request, isDamaged, _random);
        int rejected = request.Samples.Length - valid.Length;
        Assert.That(error, isDamaged ? Does.Match("is corrupt|not in Snappy") : rejected > 0 ? Does.Match(request.ReportOf(rejected)) : Is.Null, _history);
        await CompareAsync(server, allowedZeros);
    }

    // Nothing acknowledges a datagram, so its new values are awaited. The retry over HTTP then makes them durable.
    private async Task SendDatagramAsync(RunningServer server, LedgerRequest request)
    {
        using var client = new UdpClient();
        await client.SendAsync(request.Encode().Body, server.Services.GetRequiredService<UdpListener>().Address);
        await Eventually.HoldsAsync(async () => !_ledger.Except(await ReadAsync(server)).Any(), Eventually.MaxWait, () => _history);
    }

    private async Task CompareAsync(RunningServer server, (string, long)[] allowedZeros)
    {
        Dictionary<(string Series, long TimeMs), double> stored = await ReadAsync(server);
        foreach ((string, long) start in allowedZeros.Where(stored.ContainsKey))
        {
            _ledger.TryAdd(start, 0);
        }

        double[] pushed = [.. stored.Where(sample => sample.Key.Series == "pushed").OrderBy(sample => sample.Key.TimeMs).Select(sample => sample.Value)];
        Assert.That(pushed.Except(_pushed), Is.Empty, _history);
        Assert.That(pushed.LastOrDefault(), Is.EqualTo(_pushed.LastOrDefault()), _history);
        Assert.That(stored.Where(sample => sample.Key.Series != "pushed").Except(_ledger), Is.Empty, $"Stored, but not sent. {_history}");
        Assert.That(_ledger.Except(stored), Is.Empty, $"Lost. {_history}");
    }

    private async Task<Dictionary<(string Series, long TimeMs), double>> ReadAsync(RunningServer server)
    {
        Dictionary<(string, long), double> stored = [];
        string export = await server.Client.GetStringAsync($"/api/v1/export?match[]={{sequence=\"q{seed}\"}}");
        foreach (string line in export.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var series = JsonElement.Parse(line);
            JsonElement labels = series.GetProperty("metric");
            Assert.That(labels.GetProperty("__name__").GetString(), Is.EqualTo(LedgerRequest.Metric), _history);
            foreach ((JsonElement time, JsonElement value) in series.GetProperty("timestamps").EnumerateArray()
                .Zip(series.GetProperty("values").EnumerateArray()))
            {
                stored.Add((labels.GetProperty("series").GetString()!, time.GetInt64()), value.GetDouble());
            }
        }

        return stored;
    }
}
