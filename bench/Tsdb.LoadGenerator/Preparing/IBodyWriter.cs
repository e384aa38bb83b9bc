namespace Tsdb.LoadGenerator.Preparing;

/// <summary>Builds request bodies from lines. Not thread-safe.</summary>
internal interface IBodyWriter
{
    /// <summary>Adds one line, without its line feed.</summary>
    /// <returns>The number of samples added.</returns>
    /// <exception cref="FormatException">The line is not in the format of <c>tsdb generate</c>.</exception>
    int Add(ReadOnlySpan<byte> line);

    /// <summary>Returns the body for the lines added since the last call; valid until the next call to <see cref="Add"/>.</summary>
    ReadOnlySpan<byte> Finish();
}
