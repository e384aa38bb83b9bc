namespace Tsdb.Cluster.Routing;

/// <summary>A sample with the route that its series had when it was appended.</summary>
/// <param name="Route">The route.</param>
/// <param name="TimestampNs">The timestamp.</param>
/// <param name="Value">The value of a float.</param>
/// <param name="Series">The series' number in the <see cref="RouteTable"/>.</param>
/// <param name="Opaque">0 for a float; otherwise the number of its value for <see cref="PendingWrite.OpaqueOf"/>.</param>
internal readonly record struct RoutedSample(Route Route, long TimestampNs, double Value, uint Series, int Opaque = 0)
{
    public const int SizeBytes = 32;

    public bool IsFloat => Opaque == 0;
}
