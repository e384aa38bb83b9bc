using System.Buffers;
using System.Net;
using System.Runtime.InteropServices;
using Tsdb.Embedded;
using Tsdb.Import.Messages;
using Tsdb.Import.Tables;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Transport;
using Tsdb.Storage.Threads;

namespace Tsdb.Server.Mqtt;

/// <summary>Converts messages to lines and writes them durably, one batch at a time.</summary>
internal sealed class MessageWriter
{
    private const int MaxRequestBytes = 1 << 20;

    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));

    private readonly MqttOptions _options;
    private readonly DatabaseHost _host;
    private readonly InProcessWriter _writer;
    private readonly MqttReport _report;
    private readonly TimeProvider _time;
    private readonly MessageConverter[] _converters; // by pattern
    private readonly MessageLines _lines = new();
    private readonly ArrayBufferWriter<byte>[] _pending; // by pattern: its rows, and then the line protocol of its messages

    public MessageWriter(MqttOptions options, ServerOptions server, DatabaseHost host, InProcessWriter writer, MqttReport report, TimeProvider time)
    {
        (_options, _host, _writer, _report, _time) = (options, host, writer, report, time);
        var limits = new MessageLimits(server.Write.Lines.MaxLabelValueBytes, server.Write.Lines.MaxStringBytes);
        _converters = Array.ConvertAll(options.Patterns, one => new MessageConverter(one, limits, (name, stop) => OpenTableAsync(one, name, stop)));
        _pending = [.. Enumerable.Range(0, 2 * options.Patterns.Length).Select(_ => new ArrayBufferWriter<byte>())];
    }

    /// <summary>Returns once each message is stored or counted as lost. Failed writes are repeated without limit, with the same times.</summary>
    public async Task StoreAsync(List<Delivery> batch, CancellationToken cancellationToken)
    {
        Array.ForEach(_pending, lines => lines.ResetWrittenCount()); // those of an aborted batch
        foreach (Delivery delivery in batch)
        {
            (int pattern, TopicMatch? topic) = Match(delivery.Message.Topic);
            if (_report.Admit(delivery, topic is null ? null : pattern))
            {
                await ConvertAsync(delivery, pattern, topic!, cancellationToken);
                int list = (2 * pattern) + (_lines.IsLineProtocol ? 1 : 0);
                _pending[list].Write(_lines.Text.WrittenSpan);
                await (_pending[list].WrittenCount >= MaxRequestBytes ? FlushAsync(list, cancellationToken) : Task.CompletedTask);
            }
        }

        for (int list = 0; list < _pending.Length; list++)
        {
            await FlushAsync(list, cancellationToken);
        }
    }

    private (int Pattern, TopicMatch? Topic) Match(string topic)
    {
        for (int i = 0; i < _options.Patterns.Length; i++)
        {
            if (_options.Patterns[i].Match(topic) is { } match)
            {
                return (i, match);
            }
        }

        return default;
    }

    private async ValueTask ConvertAsync(Delivery delivery, int pattern, TopicMatch topic, CancellationToken cancellationToken)
    {
        ReadOnlySequence<byte> payload = delivery.Message.Payload;
        for (int failures = 1; ; failures++)
        {
            try
            {
                _lines.Begin(delivery.ReceivedNs);
                await _converters[pattern].ConvertAsync(
                    topic, payload.IsSingleSegment ? payload.First : payload.ToArray(), delivery.Message.Dup, _lines, cancellationToken);
                break;
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                _converters[pattern].Forget();
                await PauseAsync(error.Message, failures, cancellationToken);
            }
        }

        _report.Converted(pattern, delivery.Message, _lines);
    }

    private async Task FlushAsync(int list, CancellationToken cancellationToken)
    {
        if (MemoryMarshal.TryGetArray(_pending[list].WrittenMemory, out ArraySegment<byte> lines) && lines.Count > 0)
        {
            (int pattern, int isLineProtocol) = Math.DivRem(list, 2);
            var rules = new RuleChoice(isLineProtocol == 1 ? RowSource.MqttLines : RowSource.Mqtt, _options.Patterns[pattern].Request.Import.Duplicates);
            await WriteAsync(pattern, rules, lines, cancellationToken);
            _pending[list] = lines.Count > 2 * MaxRequestBytes ? new ArrayBufferWriter<byte>() : _pending[list];
            _pending[list].ResetWrittenCount();
        }
    }

    private async Task WriteAsync(int pattern, RuleChoice rules, ArraySegment<byte> lines, CancellationToken cancellationToken)
    {
        QueryString ofRows = QueryString.Create(RuleChoice.Parameter, $"{rules}").Add(BatchId.Parameter, $"{BatchId.Draw():x}");
        for (int failures = 1; ; failures++)
        {
            InProcessResponse response = await _writer.WriteAsync(WriteOf(_options.Patterns[pattern], lines, ofRows), cancellationToken);
            bool isTooLarge = response.Status == StatusCodes.Status413PayloadTooLarge;
            if (isTooLarge && MiddleOf(lines) is var middle && middle < lines.Count)
            {
                await WriteAsync(pattern, rules, lines[..middle], cancellationToken);
                await WriteAsync(pattern, rules, lines[middle..], cancellationToken);
                return;
            }

            if (response.IsSuccess || response.IsPartial || isTooLarge)
            {
                _report.Written(pattern, response);
                return;
            }

            await PauseAsync(response.Describe(MqttSettings.Token), failures, cancellationToken);
        }

        // The end of the first line, or of a later one in the first half.
        static int MiddleOf(ReadOnlySpan<byte> text)
        {
            int end = LineEnd.Find(text, isFinal: true);
            while (end < text.Length && end + LineEnd.Find(text[end..], isFinal: true) is var next && next <= text.Length / 2)
            {
                end = next;
            }

            return end;
        }
    }

    // An empty write checks the token as for any other, and finds its tenant.
    private async Task<IStoredTable> OpenTableAsync(TopicPattern pattern, string measurement, CancellationToken cancellationToken)
    {
        OpenDatabase? open = null;
        InProcessResponse response = await _writer.WriteAsync(
            WriteOf(pattern, ArraySegment<byte>.Empty, QueryString.Empty) with { OnSuccess = context => open = _host.For(context).Open }, cancellationToken);
        return new ImportedTable(open ?? throw new IOException(response.Describe(MqttSettings.Token)), pattern.Database, policy: null, measurement);
    }

    private InProcessWrite WriteOf(TopicPattern pattern, ArraySegment<byte> lines, QueryString query)
    {
        query = query.Add("precision", "ns").Add("durability", "always");
        return new InProcessWrite(lines, pattern.Database is { } database ? query.Add("db", database) : query, _options.Token, "MQTT", IPAddress.Loopback);
    }

    private Task PauseAsync(string reason, int failures, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _report.CannotWrite(reason.TrimEnd('.'));
        return Task.Delay(Retry.After(failures), _time, cancellationToken);
    }
}
