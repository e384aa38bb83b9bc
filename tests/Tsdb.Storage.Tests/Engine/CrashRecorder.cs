using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Engine;

/// <summary>
/// Takes a disk image before every call that changes the disk, and records which requests were acknowledged by then. A request's number determines its samples.
/// </summary>
internal sealed class CrashRecorder
{
    private readonly CrashSurvivors _survivors;
    private readonly Func<int, (LabelSet Labels, long TimestampNs, double Value)[]> _samplesOf;
    private readonly List<(string Call, int[] Acknowledged, int Sent, InMemoryFileSystem Disk)> _images = [];
    private volatile int[] _acknowledged = []; // replaced atomically; the disk hook reads it on the engine's threads
    private volatile int _sent;

    public CrashRecorder(CrashSurvivors survivors, Func<int, (LabelSet Labels, long TimestampNs, double Value)[]> samplesOf)
    {
        _survivors = survivors;
        _samplesOf = samplesOf;
        Disk.BeforeCall = (call, path) => _images.Add(($"{call} {path}", _acknowledged, _sent, Disk.Crash(survivors, _images.Count)));
    }

    /// <summary>The disk to run on.</summary>
    public InMemoryFileSystem Disk { get; } = new();

    /// <summary>How many images were taken.</summary>
    public int ImageCount => _images.Count;

    /// <summary>Writes the next request; it counts as acknowledged when its durability survives this kind of crash.</summary>
    /// <param name="harness">The engine.</param>
    /// <param name="durability">The durability to wait for.</param>
    /// <param name="attempts">The number of concurrent sends, simulating a client that retries after a timeout.</param>
    public async Task WriteAsync(EngineHarness harness, Durability durability = Durability.Always, int attempts = 1)
    {
        int request = _sent++;
        var samples = _samplesOf(request);
        await Task.WhenAll(Enumerable.Range(0, attempts).Select(_ => harness.WriteAsync(durability, samples)));
        if (durability == Durability.Always || _survivors == CrashSurvivors.Everything)
        {
            _acknowledged = [.. _acknowledged, request];
        }
    }

    /// <summary>Opens the images and requires each acknowledged sample, and none that was not sent.</summary>
    public async Task CheckAsync(int shards)
    {
        Disk.BeforeCall = null;
        foreach ((string call, int[] acknowledged, int sent, InMemoryFileSystem image) in TestSize.Sample(_images))
        {
            await using EngineHarness harness = await EngineHarness.OpenAsync(image, shards);
            var found = harness.ReadAll().SelectMany(series => series.Value.Select(sample => (series.Key, sample.TimestampNs, sample.Value))).ToHashSet();
            Assert.That(acknowledged.SelectMany(_samplesOf).Count(sample => !found.Contains(sample)), Is.Zero, $"lost by a crash before: {call}");
            found.ExceptWith(Enumerable.Range(0, sent).SelectMany(_samplesOf));
            Assert.That(found, Is.Empty, $"unexpected samples after a crash before: {call}");
        }
    }
}
