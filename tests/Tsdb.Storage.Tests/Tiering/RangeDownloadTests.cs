using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Errors;
using Tsdb.Storage.Tiering.Store;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Tiering;

/// <summary>Responses that stall, trickle or break. The tests send each response's bytes, and advance the clock.</summary>
public sealed class RangeDownloadTests
{
    private const int Extent = TierStore.ExtentBytes;

    private readonly byte[] _content = new byte[(5 * Extent) + 100];
    private Channel<Response> _responses = null!;
    private FakeTimeProvider _time = null!;
    private TierMetrics _metrics = null!;
    private TierStore _store = null!;

    [SetUp]
    public void Open()
    {
        new Random(1).NextBytes(_content);
        (_responses, _time, _metrics) = (Channel.CreateUnbounded<Response>(), new FakeTimeProvider(), new TierMetrics());
        ChannelWriter<Response> responses = _responses;
        _store = new TierStore(new MemoryObjectStore { ["a"] = _content, BodyOf = Respond }, _time, _metrics);

        Stream Respond(byte[] range)
        {
            var response = new Response(range);
            responses.TryWrite(response);
            return response;
        }
    }

    [TearDown]
    public void Close()
    {
        _store.Dispose();
        _metrics.Dispose();
    }

    [Test]
    public async Task Read_ResponseStalls_UsesTheFirstToContinue([Values(0, 100, Extent + 100)] int sentBytes, [Values] bool resumes)
    {
        Task read = ReadAsync();
        Response first = await NextAsync();
        await first.SendAsync(sentBytes);
        _time.Advance(2.Seconds());
        Response second = await NextAsync();

        (resumes ? first : second).SendRest();
        await read;
    }

    [Test]
    public async Task Read_BehindAResponseThatTrickles_OutlastsTheTimeout()
    {
        (Task slow, Response trickling) = (ReadAsync(), await NextAsync());
        (Task queued, Response waiting) = (ReadAsync(), await NextAsync());
        for (int second = 0; second < 20; second++)
        {
            await trickling.SendAsync(10);
            _time.Advance(1.Seconds());
        }

        trickling.SendRest();
        waiting.SendRest();
        await Task.WhenAll(slow, queued);
    }

    [Test]
    public async Task Read_EveryResponseBreaksAfterAnExtent_Resumes()
    {
        Task read = ReadAsync();
        for (int extent = 0; extent < _content.Length / Extent; extent++)
        {
            Response response = await NextAsync();
            await response.SendAsync(Extent + 1);
            response.Break();
        }

        (await NextAsync()).SendRest();
        await read;
    }

    [Test]
    public async Task Read_StoreFallsSilentWithinTheBody_FailsAtTheTimeout()
    {
        Task read = ReadAsync();
        await (await NextAsync()).SendAsync(Extent + 100);
        _time.Advance(4.Seconds());

        await Assert.ThatAsync(() => read, Throws.TypeOf<UnavailableException>().With.Message.EndsWith("No response within 4 s."));
    }

    [TestCase(true, 1)]
    [TestCase(false, 16)]
    public void TryDuplicate_ManyStalledRequests_IsLimitedOnlyOnABusyLink(bool isBusy, int expected)
    {
        using var objects = new MemoryObjectStore();
        var link = new StoreLink(objects, _time, _metrics);
        _time.Advance(2.Seconds());
        link.Received(1);
        _time.Advance((isBusy ? 0 : 2).Seconds());

        Assert.That(Enumerable.Range(0, 16).Count(_ => link.TryDuplicate(1.Seconds())), Is.EqualTo(expected));
    }

    private Task<Response> NextAsync() => _responses.Reader.ReadAsync().AsTask().WaitAsync(Eventually.MaxWait);

    private async Task ReadAsync()
    {
        using var copy = new MemoryStream();
        bool isWhole = await _store.TryReadAsync("a", 0, _content.Length, (_, bytes) => copy.Write(bytes), 4.Seconds(), default).WaitAsync(Eventually.MaxWait);
        Assert.That(isWhole && copy.ToArray().SequenceEqual(_content), Is.True);
    }

    /// <summary>A body that has only the bytes that the test has released.</summary>
    private sealed class Response(byte[] range) : MemoryStream(range)
    {
        private readonly Channel<(int Count, TaskCompletionSource Handled)> _sends = Channel.CreateUnbounded<(int, TaskCompletionSource)>();
        private (int Count, TaskCompletionSource Handled) _current = (0, new TaskCompletionSource());

        /// <summary>Releases some bytes, and waits until the reader asks for more.</summary>
        public Task SendAsync(int count)
        {
            var handled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _sends.Writer.TryWrite((count, handled));
            return handled.Task.WaitAsync(Eventually.MaxWait);
        }

        public void SendRest() => _sends.Writer.TryWrite((int.MaxValue, new TaskCompletionSource()));

        public void Break() => _sends.Writer.Complete();

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            while (_current.Count == 0)
            {
                _current.Handled.SetResult();
                _current = await _sends.Reader.WaitToReadAsync(cancellationToken) && _sends.Reader.TryRead(out var next) ? next : throw new IOException();
            }

            int read = Read(buffer.Span[..Math.Min(buffer.Length, _current.Count)]);
            _current.Count -= read;
            return read;
        }
    }
}
