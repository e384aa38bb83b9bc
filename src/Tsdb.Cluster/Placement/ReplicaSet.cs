using System.Diagnostics;

namespace Tsdb.Cluster.Placement;

/// <summary>
/// The members that hold a virtual shard, at most <see cref="MaxCount"/>: its primary first, and of each whether it has every acknowledged write.
/// </summary>
/// <param name="Bits">
/// Four places of 16 bits, the primary's lowest, as the shard map's format has them: bits 0 to 13 are the member's number, 0 where nobody is, and bit 15 says
/// that the copy is in sync. Places without a member come last.
/// </param>
internal readonly record struct ReplicaSet(ulong Bits)
{
    /// <summary>Three copies, and one that is on its way to another member.</summary>
    public const int MaxCount = 4;

    private const int PlaceBits = 16;
    private const ushort InSync = 0x8000;

    /// <summary>How many members hold a copy, in sync or not.</summary>
    public int Count
    {
        get
        {
            int count = 0;
            while (count < MaxCount && Place(count) != 0)
            {
                count++;
            }

            return count;
        }
    }

    /// <summary>The member whose order of writes the others follow; nobody when there are no copies.</summary>
    public MemberNumber Primary => this[0];

    /// <summary>A member that holds a copy; 0 is the primary.</summary>
    public MemberNumber this[int index] => new((ushort)(Place(index) & MemberNumber.Max));

    /// <summary>False for bits that no set of copies has: a gap, a member twice, a primary that is not in sync, a bit without a meaning.</summary>
    public bool IsValid
    {
        get
        {
            const ulong Unused = 0x4000_4000_4000_4000;
            int count = Count;
            bool isPacked = count == MaxCount || Bits >> (count * PlaceBits) == 0;
            if ((Bits & Unused) != 0 || !isPacked || (count > 0 && !IsInSync(Primary)))
            {
                return false;
            }

            for (int i = 0; i < count; i++)
            {
                if (this[i].Value == 0 || IndexOf(this[i]) != i)
                {
                    return false;
                }
            }

            return true;
        }
    }

    /// <summary>A single copy, which leads.</summary>
    public static ReplicaSet Of(MemberNumber primary) => new((ulong)(primary.Value | InSync));

    /// <summary>Says whether a member holds a copy.</summary>
    public bool Has(MemberNumber member) => IndexOf(member) >= 0;

    /// <summary>Says whether a member holds a copy that has every acknowledged write.</summary>
    public bool IsInSync(MemberNumber member) => IndexOf(member) is >= 0 and int index && (Place(index) & InSync) != 0;

    /// <summary>Adds a copy, which is not in sync yet. There must be room for it.</summary>
    public ReplicaSet With(MemberNumber member)
    {
        Debug.Assert(Has(member) || Count < MaxCount, "there is no room for another copy");
        return Has(member) ? this : new(Bits | ((ulong)member.Value << (Count * PlaceBits)));
    }

    /// <summary>Takes a copy away, which must not be the primary.</summary>
    public ReplicaSet Without(MemberNumber member)
    {
        int index = IndexOf(member);
        Debug.Assert(index != 0, "the primary has to hand over first");
        if (index < 0)
        {
            return this;
        }

        ulong before = Bits & ((1UL << (index * PlaceBits)) - 1);
        ulong behind = index + 1 == MaxCount ? 0 : Bits >> ((index + 1) * PlaceBits);
        return new(before | (behind << (index * PlaceBits)));
    }

    /// <summary>Says of a copy whether it is in sync. The primary always is.</summary>
    public ReplicaSet WithSync(MemberNumber member, bool isInSync)
    {
        int index = IndexOf(member);
        Debug.Assert(index != 0 || isInSync, "the primary is in sync with itself");
        ulong bit = index < 0 ? 0 : (ulong)InSync << (index * PlaceBits);
        return new(isInSync ? Bits | bit : Bits & ~bit);
    }

    /// <summary>Lets another copy lead, which must be in sync; the one that led takes its place.</summary>
    public ReplicaSet LedBy(MemberNumber member)
    {
        Debug.Assert(IsInSync(member), "only a copy with every acknowledged write may lead");
        int index = IndexOf(member);
        ulong swapped = (ulong)(Place(0) ^ Place(index));
        return index == 0 ? this : new(Bits ^ swapped ^ (swapped << (index * PlaceBits)));
    }

    private ushort Place(int index) => (ushort)(Bits >> (index * PlaceBits));

    private int IndexOf(MemberNumber member)
    {
        for (int i = 0; i < Count; i++)
        {
            if (this[i] == member)
            {
                return i;
            }
        }

        return -1;
    }
}
