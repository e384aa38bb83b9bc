using System.Collections.Concurrent;
using System.Collections.Immutable;
using Tsdb.Model.Objects;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>An object store in memory, with its own clock, that can delay, fail and corrupt requests. Safe for concurrent use.</summary>
internal sealed class MemoryObjectStore : IObjectStore
{
    private ImmutableDictionary<string, (byte[] Bytes, DateTimeOffset Written)> _objects = [];
    private long _nowTicks = new DateTimeOffset(2001, 1, 1, 0, 0, 0, TimeSpan.Zero).UtcTicks; // decades behind the engines

    public string Address => "memory://tier";

    /// <summary>The requests so far, such as <c>GET holders/01H…</c>.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>Runs before each request, and may delay or fail it.</summary>
    public Func<string, CancellationToken, Task>? BeforeRequest { get; set; }

    /// <summary>Runs after each request has taken effect; if it throws, the response is lost.</summary>
    public Action<string>? BeforeResponse { get; set; }

    /// <summary>May alter the bytes of a range in transit.</summary>
    public Action<string, byte[]>? InTransit { get; set; }

    /// <summary>Returns the stream that delivers a range.</summary>
    public Func<byte[], Stream> BodyOf { get; set; } = range => new MemoryStream(range);

    /// <summary>The names of all objects, in order.</summary>
    public string[] Names => [.. _objects.Keys.Order(StringComparer.Ordinal)];

    /// <summary>The ids of the blocks that have any object, in order.</summary>
    public string[] Blocks => [.. Names.Where(name => name.StartsWith("blocks/", StringComparison.Ordinal)).Select(name => name.Split('/')[1]).Distinct()];

    public long SizeBytes => _objects.Values.Sum(found => (long)found.Bytes.Length);

    public DateTimeOffset Now => new(Interlocked.Read(ref _nowTicks), TimeSpan.Zero);

    public byte[] this[string name]
    {
        get => _objects[name].Bytes;
        set => ImmutableInterlocked.Update(ref _objects, objects => objects.SetItem(name, (value, Now)));
    }

    public static Task Refuse(string request, CancellationToken cancellationToken) => throw new ObjectStoreException($"{request}: connection refused.");

    public void Advance(TimeSpan time) => Interlocked.Add(ref _nowTicks, time.Ticks);

    public void Remove(string name) => ImmutableInterlocked.TryRemove(ref _objects, name, out _);

    /// <summary>Returns a copy of the store, and what a function returned at an instant when the store had that content.</summary>
    public (MemoryObjectStore Store, T Other) CopyWith<T>(Func<T> other)
    {
        while (true)
        {
            var copy = new MemoryObjectStore { _objects = Volatile.Read(ref _objects), _nowTicks = Now.UtcTicks };
            T result = other();
            if (copy._objects == Volatile.Read(ref _objects))
            {
                return (copy, result);
            }
        }
    }

    public Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken) => ServeAsync<IReadOnlyList<StoredObject>>(
        $"LIST {directory}",
        () =>
        [
            .. _objects.Where(found => found.Key.StartsWith($"{directory}/", StringComparison.Ordinal)).OrderBy(found => found.Key, StringComparer.Ordinal)
                .Select(found => new StoredObject(found.Key[(directory.Length + 1)..], found.Value.Written)),
        ],
        cancellationToken);

    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        ServeAsync($"PUT {name}", () => this[name] = bytes.ToArray(), cancellationToken);

    public async Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken)
    {
        byte[] found = await ServeAsync($"GET {name}", () => Find(name), cancellationToken);
        var bytes = new StoredBytes(found.Length);
        found.CopyTo(bytes.Memory);
        return bytes;
    }

    public async Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken)
    {
        byte[] found = await ServeAsync($"GET {name}", () => Find(name), cancellationToken);
        byte[] range = found[Math.Min(offsetBytes, found.Length)..Math.Min(offsetBytes + lengthBytes, found.Length)];
        InTransit?.Invoke(name, range);
        return BodyOf(range);
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        ServeAsync($"DELETE {name}", () => ImmutableInterlocked.TryRemove(ref _objects, name, out _), cancellationToken);

    public void Dispose()
    {
        // Several engines share the store.
    }

    private byte[] Find(string name) =>
        _objects.TryGetValue(name, out var found) ? found.Bytes : throw new ObjectStoreException($"{name} is missing.") { IsMissing = true };

    private async Task<T> ServeAsync<T>(string request, Func<T> serve, CancellationToken cancellationToken)
    {
        Requests.Enqueue(request);
        await (BeforeRequest?.Invoke(request, cancellationToken) ?? Task.CompletedTask);
        T response = serve();
        BeforeResponse?.Invoke(request);
        return response;
    }
}
