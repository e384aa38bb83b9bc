namespace Tsdb.Embedded.Forwarding;

/// <summary>A sample that waits to be sent.</summary>
/// <param name="TimeNs">Its time.</param>
/// <param name="Value">Its value, if it is a float.</param>
/// <param name="Opaque">An encoded histogram, string or integer; null for a float.</param>
internal readonly record struct ForwardedSample(long TimeNs, double Value, byte[]? Opaque)
{
    /// <summary>About the text of a field, with its share of the line.</summary>
    public const int TextBytes = 32;

    /// <summary>True if it has overwritten a sample of its batch that may be the float of a wide integer.</summary>
    public bool FollowsWide { get; init; }

    public int SizeBytes => TextBytes + (Opaque?.Length ?? 0);
}
