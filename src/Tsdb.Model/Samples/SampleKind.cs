namespace Tsdb.Model.Samples;

/// <summary>The sample type of a column. The values are part of the file formats and must not change.</summary>
internal enum SampleKind : byte
{
    /// <summary>IEEE-754 doubles.</summary>
    Float = 0,

    /// <summary>Native histograms. The storage engine keeps all opaque values under this kind, including the strings of line protocol.</summary>
    Histogram = 1,
}
