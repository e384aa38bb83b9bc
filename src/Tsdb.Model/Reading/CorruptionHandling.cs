namespace Tsdb.Model.Reading;

/// <summary>What a read does when it meets corrupt samples. The numbers are sent between the nodes of a cluster.</summary>
internal enum CorruptionHandling
{
    /// <summary>It returns the other samples, with a warning.</summary>
    Warn = 0,

    /// <summary>It throws.</summary>
    Fail = 1,

    /// <summary>It returns the other samples without a warning. For reads whose outcome is not part of a result.</summary>
    Skip = 2,
}
