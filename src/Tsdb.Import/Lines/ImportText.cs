using System.Buffers;
using System.IO.Pipelines;
using System.Text;

namespace Tsdb.Import.Lines;

/// <summary>Normalizes input to UTF-8 with LF or CRLF line endings, and exposes a sample of its start for layout detection. Not thread-safe.</summary>
internal sealed class ImportText : IAsyncDisposable
{
    /// <summary>The sample size: about 13 days of CSV rows at 1-minute intervals, enough to distinguish day from month.</summary>
    public const int MaxSampleBytes = 1 << 20;

    /// <summary>The remedy shown for text that is not valid UTF-8.</summary>
    public const string EncodingRemedy = "save the file as UTF-8, or specify its encoding, such as encoding=windows-1252";

    private static readonly StreamPipeReaderOptions Buffered = new(bufferSize: 128 << 10);

    private readonly PipeReader _body;
    private byte[] _sample = [];
    private int _sampleBytes;
    private bool _isComplete;
    private bool _hasUtf8Bom;

    private ImportText(PipeReader body) => Reader = _body = body;

    /// <summary>The whole text, sample included, without a byte order mark.</summary>
    public PipeReader Reader { get; private set; }

    /// <summary>The encoding that the text was converted from; null for UTF-8.</summary>
    public Encoding? SourceEncoding { get; private set; }

    /// <summary>The start of the text; valid until this is disposed.</summary>
    public TextSample Sample => new(_sample.AsSpan(0, _sampleBytes), _isComplete);

    /// <summary>Reads the sample.</summary>
    /// <param name="body">The bytes; not completed by this.</param>
    /// <param name="stated">Their encoding, unless a byte order mark gives another; null for UTF-8.</param>
    /// <param name="sampleBytes">The size of the sample.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public static async ValueTask<ImportText> OpenAsync(PipeReader body, Encoding? stated, int sampleBytes, CancellationToken cancellationToken)
    {
        var text = new ImportText(body);
        await text.PeekAsync(sampleBytes, cancellationToken).ConfigureAwait(false);
        if (text._sampleBytes == 0)
        {
            text.Reader = PipeReader.Create(Stream.Null); // the reader of an empty ReadOnlySequence throws when it is read a second time
            return text;
        }

        Encoding? encoding = text._hasUtf8Bom ? null : MarkedEncoding(text.Sample.Text) ?? stated;
        if (encoding is not null && encoding.CodePage != Encoding.UTF8.CodePage)
        {
            text.SourceEncoding = encoding;
            text.Reader = PipeReader.Create(Encoding.CreateTranscodingStream(text.TakeStream(), encoding, Encoding.UTF8), Buffered);
            await text.PeekAsync(sampleBytes, cancellationToken).ConfigureAwait(false);
        }

        if (CarriageReturnStream.IsNeededFor(text.Sample.Text))
        {
            text.Reader = PipeReader.Create(new CarriageReturnStream(text.TakeStream()), Buffered);
            await text.PeekAsync(sampleBytes, cancellationToken).ConfigureAwait(false);
        }

        return text;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        ReturnSample();
        return Reader == _body ? ValueTask.CompletedTask : Reader.CompleteAsync();
    }

    private static Encoding? MarkedEncoding(ReadOnlySpan<byte> start) => start switch
    {
        [0xFF, 0xFE, 0, 0, ..] => Encoding.UTF32,
        [0, 0, 0xFE, 0xFF, ..] => new UTF32Encoding(bigEndian: true, byteOrderMark: true),
        [0xFF, 0xFE, ..] => Encoding.Unicode,
        [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode,
        _ => null,
    };

    private Stream TakeStream() => Reader.AsStream(leaveOpen: Reader == _body);

    private async ValueTask PeekAsync(int sampleBytes, CancellationToken cancellationToken)
    {
        ReadResult read = await Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        while (!read.IsCompleted && read.Buffer.Length <= sampleBytes)
        {
            Reader.AdvanceTo(read.Buffer.Start, read.Buffer.End);
            read = await Reader.ReadAsync(cancellationToken).ConfigureAwait(false);
        }

        _hasUtf8Bom = new SequenceReader<byte>(read.Buffer).IsNext(Encoding.UTF8.Preamble);
        ReadOnlySequence<byte> text = read.Buffer.Slice(_hasUtf8Bom ? Encoding.UTF8.Preamble.Length : 0);
        ReturnSample();
        _isComplete = read.Buffer.Length <= sampleBytes;
        _sampleBytes = (int)Math.Min(sampleBytes, text.Length);
        _sample = ArrayPool<byte>.Shared.Rent(_sampleBytes);
        text.Slice(0, _sampleBytes).CopyTo(_sample);
        Reader.AdvanceTo(text.Start, text.End);
    }

    private void ReturnSample()
    {
        ArrayPool<byte>.Shared.Return(_sample);
        (_sample, _sampleBytes) = ([], 0);
    }
}
