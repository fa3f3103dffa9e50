package access

import "strings"

// receiptType starts the principal of a receipt. No principal builder returns this type, so a
// receipt applies to no client.
const receiptType = "Sluice:"

// Receipt returns the ACL that records owner's claim on b. ACLs have no labels, so the claim is the
// same ACL for the principal Sluice:OWNER/PRINCIPAL. owner must not contain a slash.
func (b Binding) Receipt(owner string) Binding {
	b.Principal = receiptType + owner + "/" + b.Principal
	return b
}

// Claim returns the ACL that the receipt b is for, and its owner. ok is false if b is no receipt.
func (b Binding) Claim() (claimed Binding, owner string, ok bool) {
	rest, typed := strings.CutPrefix(b.Principal, receiptType)
	owner, b.Principal, ok = strings.Cut(rest, "/")
	return b, owner, typed && ok
}

// IsReceipt reports whether b only records the owner of another ACL. Like any ACL, a receipt closes
// its resource under allow.everyone.if.no.acl.found.
func (b Binding) IsReceipt() bool {
	_, _, ok := b.Claim()
	return ok
}
