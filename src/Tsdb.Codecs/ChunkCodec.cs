namespace Tsdb.Codecs;

/// <summary>How a chunk's samples are encoded. One byte in every chunk's frame: values never change meaning.</summary>
/// <remarks>Codecs 2 to 6 and 9, used in sealed blocks, encode only values; the timestamps are a separate column that chunks may share.</remarks>
internal enum ChunkCodec : byte
{
    /// <summary>Timestamp and value of each sample as 8 bytes each, little-endian: out-of-order leaves and the fallback.</summary>
    Raw = 0,

    /// <summary>Delta-of-delta timestamps and XOR values; any double, bit for bit.</summary>
    Gorilla = 1,

    /// <summary>Values with a constant delta, which may be 0.</summary>
    Arithmetic = 2,

    /// <summary>Values with a mostly constant delta, plus the position and size of each deviation.</summary>
    Runs = 3,

    /// <summary>Decimals as integers, their residuals Huffman-coded with a codebook of the block.</summary>
    DecimalHuffman = 4,

    /// <summary>Integers, their residuals in packed frames of 128.</summary>
    DecimalFrames = 5,

    /// <summary>Doubles reinterpreted as integers: the high bits Huffman-coded, the low bits raw.</summary>
    SplitDoubles = 6,

    /// <summary>Opaque byte values, used for native histograms.</summary>
    Opaque = 7,

    /// <summary>Integer native histograms, stored as one column of sums and one column per bucket.</summary>
    HistogramColumns = 8,

    /// <summary>Strings and wide integers: the distinct values, and the number of each sample's value.</summary>
    Dictionary = 9,
}
