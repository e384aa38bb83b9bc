using Tsdb.Codecs.Entropy;

namespace Tsdb.Codecs.Integers;

/// <summary>Encodes an integer column: factors out the divisor, applies a transform, and writes the residuals with the most compact coder.</summary>
/// <remarks>
/// For each column, call <see cref="Begin"/>, fill the span, then call <see cref="Analyze"/> and <see cref="Write"/>. Reuses its buffers; not thread-safe.
/// </remarks>
internal sealed class IntegerColumnEncoder
{
    // Consider run encoding if fewer than 15% of the residuals are nonzero.
    private const int SparseNumerator = 3;
    private const int SparseDenominator = 20;

    // Frames decode 2 to 3 times faster when there are many raw bits, so they win within this size factor. Below the bit thresholds, codes always win.
    private const double FramesAllowance = 1.15;
    private const int FramesFromBits = 4;
    private const int FramesFromBitsIfShort = 8; // for a single-frame column, which is fast to read either way

    private readonly TransformChooser _chooser = new();
    private readonly ClassHistogram _histogram = new();
    private readonly RunList _gaps = new();
    private readonly RunList _changes = new();
    private long[] _integers = [];
    private long[] _residuals = [];
    private byte[] _classes = [];
    private IntegerHeader _header;
    private int _count;
    private bool _isSparse;
    private bool _isArithmetic; // all residuals are 0, so no segments are needed

    /// <summary>The maximum size for <see cref="Write"/>: full-width frames, plus slack for moving streams.</summary>
    public static int MaxLengthOf(int count) => checked((count * 10) + 256);

    /// <summary>Starts a column and returns an uninitialized span for the caller to fill.</summary>
    public Span<long> Begin(int count)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(count, 1);
        if (_integers.Length < count)
        {
            _integers = new long[count];
            _residuals = new long[count];
            _classes = new byte[count];
        }

        _count = count;
        return _integers.AsSpan(0, count);
    }

    /// <summary>Chooses the divisor and transform, and classifies the residuals.</summary>
    public void Analyze()
    {
        Span<long> integers = _integers.AsSpan(0, _count);
        long first = integers[0];
        long step = _count > 1 ? integers[1] - first : 0;
        _gaps.Clear();
        _changes.Clear();
        _histogram.Clear();
        _isSparse = false;
        _isArithmetic = IsArithmetic(integers, step);
        if (_isArithmetic)
        {
            _header = new IntegerHeader(first, 1, Transform.Delta, step);
            return;
        }

        long divisor = CommonDivisor.Of(integers);
        CommonDivisor.Divide(integers, divisor);
        Transform transform = _chooser.Choose(integers, out long center);
        _header = new IntegerHeader(first, divisor, transform, center);
        Residuals.Take(transform, center, integers, _residuals);
        Classify();
    }

    /// <summary>Supplies the histograms to train codebooks on; none if the column needs no codebook.</summary>
    public void Train(Action<ClassHistogram> add)
    {
        if (_isSparse)
        {
            add(_gaps.Histogram);
            add(_changes.Histogram);
        }
        else if (!_isArithmetic)
        {
            add(_histogram);
        }
    }

    /// <summary>Writes the column and returns its length. The destination needs at least <see cref="MaxLengthOf"/> bytes.</summary>
    /// <param name="codebooks">The codebooks of the block.</param>
    /// <param name="callerFlags">Flags within <see cref="IntegerHeader.CallerFlags"/> to store in the header.</param>
    /// <param name="destination">Receives the bytes.</param>
    /// <param name="codec">The chosen codec.</param>
    public int Write(CodebookSet codebooks, byte callerFlags, Span<byte> destination, out ChunkCodec codec)
    {
        codec = Choose(codebooks, out int codebook);
        int length = _header.Write(destination, callerFlags);
        destination = destination[length..];
        ReadOnlySpan<long> integers = _integers.AsSpan(0, _count);
        ReadOnlySpan<long> residuals = _residuals.AsSpan(0, _count);
        return length + codec switch
        {
            ChunkCodec.Arithmetic => 0,
            ChunkCodec.Runs => ResidualRuns.Write(codebooks, _gaps, _changes, destination),
            ChunkCodec.DecimalHuffman =>
                ResidualHuffman.Write(codebook, codebooks[codebook], _header, integers, residuals, _classes.AsSpan(0, _count), destination),
            _ => ResidualFrames.Write(_header, integers, residuals, destination),
        };
    }

    private static bool IsArithmetic(ReadOnlySpan<long> integers, long step)
    {
        for (int i = 1; i < integers.Length; i++)
        {
            if (integers[i] - integers[i - 1] != step)
            {
                return false;
            }
        }

        return true;
    }

    private void Classify()
    {
        int changed = _count - _residuals.AsSpan(0, _count).Count(0L);
        _isSparse = _header.Transform != Transform.Line && (long)changed * SparseDenominator < (long)_count * SparseNumerator;
        if (_isSparse)
        {
            ListChanges();
        }

        ResidualClasses.OfAll(_residuals.AsSpan(0, _count), _classes);
        _histogram.Add(_classes.AsSpan(1, _count - 1));
    }

    private void ListChanges()
    {
        int previous = 0;
        for (int i = 1; i < _count; i++)
        {
            if (_residuals[i] != 0)
            {
                _gaps.Add(i - previous - 1);
                _changes.Add(_residuals[i]);
                previous = i;
            }
        }
    }

    private ChunkCodec Choose(CodebookSet codebooks, out int codebook)
    {
        codebook = -1;
        if (_isArithmetic)
        {
            return ChunkCodec.Arithmetic;
        }

        long best = long.MaxValue;
        ChunkCodec codec = ChunkCodec.DecimalFrames;
        if (codebooks.TryChoose(_histogram.Counts, out codebook, out long codeBits))
        {
            best = ResidualHuffman.EstimateBytes(_count, codeBits + _histogram.RawBits());
            codec = ChunkCodec.DecimalHuffman;
        }

        if (_isSparse && ResidualRuns.EstimateBytes(codebooks, _gaps, _changes) is long runs && runs < best)
        {
            best = runs;
            codec = ChunkCodec.Runs;
        }

        long minBits = _count > ResidualFrame.Length ? FramesFromBits : FramesFromBitsIfShort;
        bool mayFramesWin = best == long.MaxValue || best * 8 > _count * minBits || codec == ChunkCodec.Runs;
        if (mayFramesWin && best != long.MaxValue)
        {
            long frames = ResidualFrames.EstimateBytes(_residuals.AsSpan(1, _count - 1));
            codec = frames <= (codec == ChunkCodec.DecimalHuffman ? best * FramesAllowance : best) ? ChunkCodec.DecimalFrames : codec;
        }

        return codec;
    }
}
