using Tsdb.Model.Collections;

namespace Tsdb.Model.Records;

/// <summary>The series and time that a record has taken in a <see cref="DuplicateGuard"/>, with what is needed to give them back.</summary>
/// <param name="Series">A hash of the series.</param>
/// <param name="TimeNs">The time.</param>
/// <param name="Content">A hash of the fields that the row has with this record.</param>
/// <param name="Replaced">What the row had before.</param>
internal readonly record struct Claim(ulong Series, long TimeNs, ulong Content, PointUse Replaced);
