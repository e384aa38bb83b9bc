using System.Buffers;
using System.Collections.Immutable;
using System.IO.Pipelines;
using System.Net;
using System.Text.Json;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Discovery.Kubernetes;

/// <summary>Keeps a copy of the objects at one API path: lists them, watches from the list's version, and lists again after a failure. Thread-safe.</summary>
internal sealed class ResourceWatch : IAsyncDisposable
{
    private const int PageLength = 500;
    private const int MaxPageBytes = 128 << 20;
    private const int MaxEventBytes = 16 << 20; // etcd stores at most 1.5 MiB per object by default
    private const int MaxObjects = 1_000_000; // Kubernetes supports 150,000 pods
    private const int MaxErrorBytes = 64 << 10;
    private const int WatchSeconds = 300;

    private static readonly Backoff Retry = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(WatchSeconds + 30); // ends a request whose connection died silently

    private readonly WatchKey _key;
    private readonly TimeProvider _time;
    private readonly HttpMessageInvoker _client;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _task;
    private string? _version; // where the next watch starts; null if a list is needed
    private volatile ImmutableSortedDictionary<string, ApiObject>? _objects;
    private volatile string? _error;

    public ResourceWatch(WatchKey key, MonitoringServices services)
    {
        (_key, _time, _client) = (key, services.Time, key.Server.Client.CreateClient(services));
        _task = Task.Run(RunAsync);
    }

    /// <summary>Raised after each change and each failure.</summary>
    public event Action? Changed;

    /// <summary>The objects by <see cref="ApiResource.KeyOf"/>; null until the first list is complete.</summary>
    public ImmutableSortedDictionary<string, ApiObject>? Objects => _objects;

    /// <summary>The last failure, until a watch has started again.</summary>
    public string? Error => _error;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _task.ConfigureAwait(false);
        _client.Dispose();
        _stop.Dispose();
    }

    private static string KeyOf(ApiObject item) => ApiResource.KeyOf(item.Metadata.Namespace, item.Metadata.Name);

    // Describes a Status object, which is the body of an error response or the object of an error event.
    private static HttpRequestException ErrorOf(int code, JsonElement status) => new(
        $"the API server returned status {code}"
            + (status.ValueKind is JsonValueKind.Object && status.TryGetProperty("message", out JsonElement message) ? $": {message}" : ""),
        null, (HttpStatusCode)code);

    private async Task RunAsync()
    {
        for (int shortAttempts = 0; !_stop.IsCancellationRequested;)
        {
            long start = _time.GetTimestamp();
            try
            {
                _version ??= await ListAsync().ConfigureAwait(false);
                string query = $"watch=true&allowWatchBookmarks=true&timeoutSeconds={WatchSeconds}&resourceVersion={Uri.EscapeDataString(_version)}";
                await GetAsync(query, WatchAsync).ConfigureAwait(false);
            }
            catch (Exception error)
            {
                // 410 is routine: the server has forgotten the version.
                _version = null;
                if (!_stop.IsCancellationRequested && error is not HttpRequestException { StatusCode: HttpStatusCode.Gone })
                {
                    _error = $"/{_key.Path}: {HttpErrors.Describe(error)}";
                    Changed?.Invoke();
                }
            }

            // Attempts that end quickly are spaced out, whatever the reason.
            shortAttempts = _time.GetElapsedTime(start) > Retry.Max ? 0 : shortAttempts + 1;
            await Task.Delay(Retry.After(shortAttempts), _time, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<string> ListAsync()
    {
        ImmutableSortedDictionary<string, ApiObject>.Builder objects = ImmutableSortedDictionary.CreateBuilder<string, ApiObject>(StringComparer.Ordinal);
        var page = new ApiMetadata();
        for (int count = 0; count == 0 || page.Continue.Length > 0; count++)
        {
            ThrowIfTooMany(Math.Max(objects.Count, count * PageLength));
            await GetAsync($"limit={PageLength}{(count == 0 ? "" : $"&continue={Uri.EscapeDataString(page.Continue)}")}", ReadPageAsync).ConfigureAwait(false);
        }

        _objects = page.ResourceVersion.Length > 0 ? objects.ToImmutable() : throw new HttpRequestException("the response is not a Kubernetes list");
        Changed?.Invoke();
        return page.ResourceVersion;

        async Task ReadPageAsync(HttpResponseMessage response, CancellationToken cancellationToken)
        {
            ReadOnlyMemory<byte> body = await HttpBodies.ReadAsync(response, MaxPageBytes, cancellationToken).ConfigureAwait(false);
            ApiList list = JsonSerializer.Deserialize(body.Span, ApiJson.Default.ApiList) ?? new ApiList();
            page = list.Metadata;
            Array.ForEach(list.Items, item => objects[KeyOf(item)] = item);
        }
    }

    private async Task WatchAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (_error is not null)
        {
            _error = null;
            Changed?.Invoke();
        }

        Stream stream = await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 << 10));
        try
        {
            for (ReadResult read = default; !read.IsCompleted;)
            {
                read = await reader.ReadAsync(cancellationToken).ConfigureAwait(false);
                ReadOnlySequence<byte> rest = read.Buffer;
                for (; rest.PositionOf((byte)'\n') is { } end; rest = rest.Slice(rest.GetPosition(1, end)))
                {
                    Apply(rest.Slice(0, end));
                }

                reader.AdvanceTo(rest.Length <= MaxEventBytes ? rest.Start : throw new IOException($"an event is larger than {MaxEventBytes} bytes"), rest.End);
            }
        }
        finally
        {
            await reader.CompleteAsync().ConfigureAwait(false);
        }
    }

    private void Apply(ReadOnlySequence<byte> line)
    {
        using var document = JsonDocument.Parse(line);
        (string? type, JsonElement content) = (document.RootElement.GetProperty("type").GetString(), document.RootElement.GetProperty("object"));
        ApiObject item = type is "ERROR" ? throw ErrorOf(content.GetProperty("code").GetInt32(), content) : content.Deserialize(ApiJson.Default.ApiObject)!;
        _version = item.Metadata.ResourceVersion;
        if (type is "ADDED" or "MODIFIED" or "DELETED")
        {
            ThrowIfTooMany(_objects!.Count);
            _objects = type is "DELETED" ? _objects.Remove(KeyOf(item)) : _objects.SetItem(KeyOf(item), item);
            Changed?.Invoke();
        }
    }

    private static void ThrowIfTooMany(int count)
    {
        if (count > MaxObjects)
        {
            throw new IOException($"there are more than {MaxObjects} objects; narrow them with a selector");
        }
    }

    private async Task GetAsync(string query, Func<HttpResponseMessage, CancellationToken, Task> read)
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _stop.Token);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{_key.Server.Url.Text}/{_key.Path}?{_key.Selector.Query}{query}");
        request.Headers.Add("Accept", "application/json");
        using HttpResponseMessage response = await _client.SendAsync(request, either.Token).ConfigureAwait(false);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            throw ErrorOf((int)response.StatusCode, response.Content.Headers.ContentType?.MediaType is "application/json"
                ? JsonElement.Parse((await HttpBodies.ReadAsync(response, MaxErrorBytes, either.Token).ConfigureAwait(false)).Span)
                : default);
        }

        await read(response, either.Token).ConfigureAwait(false);
    }
}
