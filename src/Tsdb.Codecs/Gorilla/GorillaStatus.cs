namespace Tsdb.Codecs.Gorilla;

/// <summary>The result of <see cref="GorillaEncoder.TryAppend"/>. The chunk is unchanged unless the sample was appended.</summary>
internal enum GorillaStatus : byte
{
    /// <summary>The sample is in the chunk; the caller publishes the new count.</summary>
    Appended,

    /// <summary>The chunk's words are used up; the sample starts the next chunk.</summary>
    NoSpace,

    /// <summary>The timestamp is not a multiple of the chunk's time unit; the sample starts the next chunk.</summary>
    UnitTooCoarse,
}
